//! The other threads of a node, which read and load streamed blocks.

use super::{ProcessEvent, World, index};
use quorate_api::Message;
use quorate_config::EngineConfig;
use quorate_faults::MessageKind;
use quorate_protocol::{BlockJob, BlockResult, BlockSizes, Input};
use quorate_strategies::NodeId;
use rand::RngExt;

/// A table has so many blocks of a chosen size.
const TABLE_BLOCKS: usize = 3;

/// How the nodes of a scenario stream.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Blocks {
    /// None: as real nodes do. 0: record by record.
    pub bytes: Option<usize>,
    /// So many of a hundred blocks get a flipped bit on their way.
    pub damaged_percent: u8,
}

impl World {
    pub(super) fn block_sizes(&self) -> BlockSizes {
        let usual = BlockSizes::USUAL;
        match self.files.blocks.bytes {
            None if matches!(self.config.cluster.engine, EngineConfig::Lsm(_)) => usual,
            None | Some(0) => BlockSizes { loaders: 0, ..usual },
            Some(bytes) => {
                BlockSizes { block_bytes: bytes, table_bytes: TABLE_BLOCKS * bytes, ..usual }
            }
        }
    }

    fn job_takes_us(&mut self, node: NodeId, is_load: bool) -> u64 {
        if !is_load {
            return self.read_takes_us(node);
        }
        let slow_us = self.machines[index(node)].slow_us(MessageKind::Write, &mut self.random);
        slow_us + self.config.disk.commit.sample(MessageKind::Write, &mut self.random)
    }

    pub(super) fn begin_block_job(&mut self, node: NodeId, job: BlockJob) {
        let at_us = self.now_us + self.job_takes_us(node, job.is_load());
        self.schedule(at_us, node, ProcessEvent::BlockJob(job));
    }

    /// The disk shows a load for a while before the node hears of it.
    pub(super) fn run_block_job(&mut self, node: NodeId, job: BlockJob) {
        let (machine, is_load) = (&self.machines[index(node)], job.is_load());
        if is_load && machine.disk_fails(&mut self.random) {
            machine.disk.break_down(super::step::IO_ERROR);
        }
        machine.disk.fail_scans(machine.read_fails(&mut self.random));
        let result = job.run(&machine.disk, &drop);
        machine.disk.fail_scans(false);
        if is_load {
            self.loads += 1;
            self.record(|it, world| it.loaded(world, node));
        }
        let at_us = self.now_us + self.job_takes_us(node, is_load);
        self.schedule(at_us, node, ProcessEvent::BlockResult { result, is_load });
    }

    pub(super) fn end_block_job(&mut self, node: NodeId, result: BlockResult, is_load: bool) {
        self.step(node, Input::Block(result));
        if is_load {
            self.step(node, Input::LoaderFree);
        }
    }

    /// Now and then flips a bit among the records of a block, as bad memory would.
    pub(super) fn maybe_damaged(&mut self, mut message: Message) -> Message {
        let percent = self.files.blocks.damaged_percent;
        if percent > 0
            && let Message::Block(block) = &mut message
            && self.random.random_range(0..100) < percent
        {
            let mut records = block.records.to_vec();
            let at = self.random.random_range(0..records.len());
            records[at] ^= 1 << self.random.random_range(0..8);
            (block.records, self.damaged_blocks) = (records.into(), self.damaged_blocks + 1);
        }
        message
    }
}
