//! The field `launcher`: how a shell is opened on a host.

pub const HOST: &str = "{host}";
const SSH: &str = "ssh -T -o BatchMode=yes -o ConnectTimeout=15 {host}";

pub enum Launcher {
    Slurm,
    Kubernetes,
    Template(String),
}

impl Launcher {
    pub fn parse(text: Option<&str>, has_hosts: bool) -> Result<Launcher, String> {
        let text = text.unwrap_or("ssh");
        let template = match text {
            "slurm" => return Ok(Launcher::Slurm),
            "kubernetes" => return Ok(Launcher::Kubernetes),
            "ssh" => SSH,
            template => template,
        };
        if !shlex::split(template).is_some_and(|words| words.iter().any(|it| it.contains(HOST))) {
            return Err(format!(
                "found {text:?}; allowed: ssh, slurm, kubernetes, or a command with {HOST} and \
                 balanced quotes, such as 'ip netns exec {HOST}'"
            ));
        } else if !has_hosts {
            return Err(format!("found {text:?} without hosts; allowed: with `--hosts a,b,c`"));
        }
        Ok(Launcher::Template(template.to_string()))
    }
}
