//! The commands that run an experiment, or serve one as its agent.

pub mod agent;
pub mod experiment;
pub mod init;
pub mod replay;
pub mod shipped;
pub mod tied;
pub mod ycsb;
