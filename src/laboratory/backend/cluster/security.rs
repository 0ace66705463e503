//! Certificates that exist only for one cluster of one run.

use crate::backend::hosts::Fleet;
use quorate_config::{ClusterConfig, Tls};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::threads::at_once;
use quorate_experiment::settings::target::Member;
use quorate_security::{
    Authority, Credentials, Grant, Role, SecurityError, Subject, UserName, Users,
};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

/// Dropping it removes the keys from all hosts.
#[derive(Debug)]
pub(super) struct Security {
    fleet: Arc<Fleet>,
    authority: Authority,
    admin: Credentials,
    /// Where each host keeps the keys, by its name.
    folders: BTreeMap<String, PathBuf>,
}

fn failed(error: SecurityError) -> Error {
    Error::Report(format!("cannot create the cluster's certificates: {error}"))
}

impl Security {
    pub fn new(fleet: &Arc<Fleet>) -> Result<Security, Error> {
        let authority = Authority::generate().map_err(failed)?;
        let admin = Subject::User(UserName::admin());
        let admin = authority.issue(&admin, &[], Authority::DAYS).map_err(failed)?;
        Ok(Security { fleet: Arc::clone(fleet), authority, admin, folders: BTreeMap::new() })
    }

    /// Lets every agent reach new members.
    pub fn announce(&mut self, members: &[Member]) -> Result<(), Error> {
        let addresses = Vec::from_iter(members.iter().flat_map(|it| [it.grpc, it.http]));
        let folders: Result<_, Error> = at_once(self.fleet.hosts.iter(), |host| {
            host.trust(self.admin.clone(), addresses.clone()).map(|it| (host.name.clone(), it))
        });
        self.folders = folders?;
        Ok(())
    }

    /// Writes the files of an announced member to its host, and names them in `config`.
    pub fn equip(&self, member: Member, config: &mut ClusterConfig) -> Result<(), Error> {
        let (id, host) = (member.id, self.fleet.host_of(member.id));
        let (folder, names) = (self.folder(member), [member.http.ip().to_string()]);
        let own =
            self.authority.issue(&Subject::Node(id), &names, Authority::DAYS).map_err(failed)?;
        let mut users = Users::default();
        users.users.entry(UserName::admin()).or_default().grants.push(Grant::new(Role::Admin, ""));
        let write =
            |name: &str, text: &str| host.write_file(folder.join(name), text.to_string().into());
        host.create_dir(folder.clone())?;
        write("ca.crt", &own.ca)?;
        write("users.yaml", &users.to_yaml())?;
        for (name, credentials) in [(id.to_string(), &own), ("admin".to_string(), &self.admin)] {
            if let Some((chain, key)) = &credentials.certificate {
                write(&format!("{name}.crt"), chain)?;
                write(&format!("{name}.key"), key.expose())?;
            }
        }
        config.tls = Some(Tls::in_folder(&folder));
        config.users = Some(folder.join("users.yaml"));
        Ok(())
    }

    /// For a command that runs on the member's host. Its own certificate ends when it leaves.
    pub fn flags(&self, member: Member) -> [String; 3] {
        let folder = self.folder(member);
        let folder = folder.display();
        [
            format!("--tls-ca={folder}/ca.crt"),
            format!("--tls-cert={folder}/admin.crt"),
            format!("--tls-key={folder}/admin.key"),
        ]
    }

    fn folder(&self, member: Member) -> PathBuf {
        self.folders[&self.fleet.host_of(member.id).name].join(member.id.to_string())
    }
}

impl Drop for Security {
    fn drop(&mut self) {
        // An agent that cannot be reached removes its files when it exits.
        let _: Vec<_> = at_once(&self.fleet.hosts, |it| it.remove_keys(self.admin.ca.clone()));
    }
}
