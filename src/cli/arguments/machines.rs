//! The options with which a command starts agents on other hosts.

#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Other machines")]
pub struct Machines {
    /// Run on these hosts: a comma-separated list of NAME or NAME=ADDRESS
    #[arg(long, value_name = "HOSTS", value_delimiter = ',')]
    pub hosts: Vec<String>,
    /// How to reach a host: ssh, slurm, kubernetes, or a command such as 'ip netns exec {host}'.
    /// slurm and kubernetes can find the hosts themselves [default: ssh]
    #[arg(long, value_name = "LAUNCHER")]
    pub launcher: Option<String>,
}

impl Machines {
    pub fn are_given(&self) -> bool {
        !self.hosts.is_empty() || self.launcher.is_some()
    }

    /// The same as `--set` options.
    pub fn settings(&self) -> impl Iterator<Item = String> {
        let hosts = Some(&self.hosts).filter(|it| !it.is_empty());
        let hosts = hosts.map(|it| format!("hosts={}", serde_json::json!(it)));
        let launcher = self.launcher.iter().map(|it| format!("launcher={}", serde_json::json!(it)));
        hosts.into_iter().chain(launcher)
    }
}
