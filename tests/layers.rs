//! The order of the layers inside a crate: a module uses only its own layer and earlier ones.

mod names;

use names::{Module, Names, Target};
use std::collections::BTreeMap;
use std::path::Path;

struct Crate {
    /// That of a `lib.rs`, or that of the `mod.rs` of a module at the top of its crate.
    folder: &'static str,
    /// Modules, the lowest first. One that is listed with a submodule must be listed with all.
    order: &'static [&'static str],
    /// Layers that do no I/O, and use nothing of a file that does.
    pure: &'static [&'static str],
}

const CRATES: &[Crate] = &[
    Crate {
        folder: "src/folder",
        order: &[
            "names",
            "log",
            "clock",
            "advice",
            "error",
            "layout",
            "founded",
            "incarnation",
            "identity",
            "purge_mark",
            "checkpoint",
            "origin",
            "migration",
        ],
        pure: &[],
    },
    Crate {
        folder: "src/redis",
        order: &["resp", "host", "ordering", "value", "execution", "connection"],
        pure: &[],
    },
    Crate {
        folder: "src/server",
        order: &[
            "system",
            "access",
            "budget",
            "net",
            "inbox",
            "storage",
            "peers",
            "clients",
            "node",
            "error",
            "driver",
            "admin",
            "metrics",
            "ports::connection",
            "ports::grpc_port",
            "ports::grpc",
            "ports::http",
            "ports::redis",
            "ports",
            "start",
        ],
        pure: &[],
    },
    Crate {
        folder: "src/admin",
        order: &[
            "error",
            "observer",
            "cluster",
            "maintenance",
            "transfer",
            "fencing",
            "recovery",
            "archive",
            "backup",
            "restore",
            "lines",
            "import",
            "export",
        ],
        pure: &[],
    },
    Crate {
        folder: "src/cli",
        order: &[
            "output",
            "arguments",
            "program",
            "keys",
            "store",
            "transfer",
            "cluster",
            "engine",
            "strategies",
            "simulation",
            "results",
            "experiments",
            "help",
            "commands",
        ],
        pure: &[],
    },
    Crate { folder: "src/config", order: &["address", "engine", "cluster", "node"], pure: &[] },
    Crate { folder: "src/experiment", order: &["common", "settings", "stores", "plan"], pure: &[] },
    Crate {
        folder: "src/measurement",
        order: &["generator", "injection", "analysis", "phases", "simulation"],
        pure: &["analysis", "injection"],
    },
    Crate {
        folder: "src/laboratory",
        order: &[
            "common",
            "backend::machine",
            "backend::hosts",
            "backend::cluster",
            "backend::capacity",
            "backend::estimate",
            "backend",
            "backend::simulated",
            "backend::processes",
            "backend::other_build",
            "backend::all",
            "runner",
        ],
        pure: &[],
    },
    Crate {
        folder: "src/protocol",
        order: &[
            "cluster",
            "io",
            "time",
            "records",
            "membership",
            "jobs",
            "context",
            "removal",
            "replica",
            "coordinator",
            "streaming",
            "health",
            "epochs",
            "node",
        ],
        pure: &[],
    },
    Crate {
        folder: "src/report",
        order: &[
            "collect", "words", "number", "text", "error", "record", "metric", "store", "tidy",
            "verdict", "compare", "tables", "summary", "plot", "page", "render", "writer",
            "listing",
        ],
        pure: &["record", "metric", "verdict"],
    },
];

/// Files, sockets, processes, threads, the environment, clocks and the terminal.
const IO: &[&str] = &[
    "std::env",
    "std::fs",
    "std::io",
    "std::net::TcpListener",
    "std::net::TcpStream",
    "std::net::ToSocketAddrs",
    "std::net::UdpSocket",
    "std::os",
    "std::process",
    "std::thread",
    "std::time::Instant",
    "std::time::SystemTime",
    "indicatif",
    "quorate_client::Client",
    "quorate_platform",
    "rustix",
    "tempfile",
    "tokio",
    "dbg",
    "eprint",
    "eprintln",
    "print",
    "println",
];

fn is_within(path: &str, outer: &str) -> bool {
    path.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

fn io(target: &Target) -> Option<&str> {
    let Target::Foreign(path) = target else { return None };
    let is_io = IO.iter().any(|it| is_within(path, it)) && path != "std::io::Error";
    is_io.then_some(path)
}

impl Crate {
    fn layer(&self, module: &Module) -> Option<usize> {
        let own = self.order.iter().enumerate().filter(|it| is_within(&module.join("::"), it.1));
        own.max_by_key(|it| it.1.len()).map(|it| it.0)
    }

    fn is_one_of(&self, module: &Module, layers: &[&str]) -> bool {
        self.layer(module).is_some_and(|it| layers.contains(&self.order[it]))
    }

    fn problems(&self, files: &BTreeMap<String, String>) -> Vec<String> {
        let names = Names::read(files);
        let mut all = [self.unplaced(&names), self.upward(&names), self.impure(&names)].concat();
        all.dedup();
        all
    }

    fn unplaced(&self, names: &Names) -> Vec<String> {
        let all = Vec::from_iter(names.modules().map(|it| it.join("::")));
        let parent = |path: &str| path.rsplit_once("::").map_or("", |it| it.0).to_string();
        let needs_place = |path: &&String| self.order.iter().any(|it| parent(it) == parent(path));
        let has_place = |path: &String| self.order.iter().any(|it| is_within(it, path));
        let missing = all.iter().filter(needs_place).filter(|it| !it.is_empty() && !has_place(it));
        let stale = self.order.iter().filter(|it| !all.contains(&it.to_string()));
        let missing = missing.map(|it| format!("`{it}` has no place in the order"));
        missing.chain(stale.map(|it| format!("`{it}` is in the order, but no module"))).collect()
    }

    fn upward(&self, names: &Names) -> Vec<String> {
        let mut all = Vec::new();
        for mention in &names.mentions {
            let (Some(own), place) = (self.layer(&mention.module), &mention.place) else {
                continue;
            };
            let (target, mut passed) = names.resolve(&mention.module, &mention.path);
            // A re-export is a dependency, too. Those of the root belong to no layer.
            passed.retain(|it| !it.is_empty());
            if let Target::Own(home) = target {
                let is_foreign = mention.gets_methods && self.layer(&home) != Some(own);
                if is_foreign {
                    all.push(format!("{place}: adds methods to a type of `{}`", home.join("::")));
                }
                passed.push(home);
            }
            let is_later = |it: &&Module| it.is_empty() || self.layer(it) > Some(own);
            if let Some(later) = passed.iter().find(is_later) {
                let name = self.layer(later).map_or("crate", |it| self.order[it]);
                all.push(format!("{place}: `{}` uses the later `{name}`", self.order[own]));
            }
        }
        all
    }

    fn impure(&self, names: &Names) -> Vec<String> {
        let targets =
            || names.mentions.iter().map(|it| (it, names.resolve(&it.module, &it.path).0));
        let doers = targets().filter_map(|(it, to)| Some((&it.module, io(&to)?.to_string())));
        let doers = BTreeMap::from_iter(doers);
        let mut all = Vec::new();
        for (mention, target) in targets().filter(|it| self.is_one_of(&it.0.module, self.pure)) {
            let place = &mention.place;
            all.extend(io(&target).map(|it| format!("{place}: does I/O with `{it}`")));
            if let Target::Own(home) = &target
                && let Some(it) = doers.get(home).filter(|_| !self.is_one_of(home, self.pure))
            {
                all.push(format!(
                    "{place}: uses `{}`, which does I/O with `{it}`",
                    home.join("::")
                ));
            }
        }
        all
    }
}

fn read(root: &Path, folder: &Path, files: &mut BTreeMap<String, String>) {
    for path in std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()) {
        if path.is_dir() {
            read(root, &path, files);
        } else if path.extension().is_some_and(|it| it == "rs") {
            let name = path.strip_prefix(root).unwrap().display().to_string();
            files.insert(name, std::fs::read_to_string(&path).unwrap());
        }
    }
}

/// Turns the files of a module at the top of a crate into those of a crate of its own. What it uses
/// of the rest of its crate then counts as a use of the root.
fn as_crate(module: &str, files: &mut BTreeMap<String, String>) {
    let Some(root) = files.remove("mod.rs") else { return };
    files.insert("lib.rs".to_string(), root);
    for text in files.values_mut() {
        *text = text.replace(&format!("crate::{module}::"), "crate::");
    }
}

#[test]
fn each_layer_uses_only_earlier_ones() {
    let mut problems = Vec::new();
    for it in CRATES {
        let (root, mut files) =
            (Path::new(env!("CARGO_MANIFEST_DIR")).join(it.folder), BTreeMap::new());
        read(&root, &root, &mut files);
        as_crate(it.folder.rsplit('/').next().unwrap(), &mut files);
        problems.extend(it.problems(&files).iter().map(|text| format!("{}: {text}", it.folder)));
    }
    assert!(problems.is_empty(), "\n{}\n", problems.join("\n"));
}

/// The problems of a sound crate with more code in one file.
fn planted(file: &str, code: &str) -> Vec<String> {
    let order = &["low", "pure", "high::inner", "high", "exports"];
    let files = [
        (
            "lib.rs",
            "mod low; mod pure; mod high; mod exports; pub use high::Top; pub use exports::*;",
        ),
        ("low.rs", "pub struct Base; pub mod disk { pub fn read() { std::fs::read(0); } }"),
        ("pure/mod.rs", "mod deep; use crate::low::Base;"),
        ("pure/deep.rs", "use super::*; fn f(_: super::super::low::Base) {}"),
        ("high.rs", "pub mod inner {} pub struct Top; pub use crate::low::Base;"),
        ("exports.rs", "pub mod old { pub use crate::low::Base; }"),
    ];
    let mut files = BTreeMap::from(files.map(|(name, text)| (name.to_string(), text.to_string())));
    files.get_mut(file).unwrap().push_str(code);
    Crate { folder: "", order, pure: &["pure"] }.problems(&files)
}

#[test]
fn an_upward_import_is_found_however_it_is_written() {
    for code in [
        "use crate::high::Top;",
        "use crate::{low::Base, high::{self as other}};",
        "use crate::high::*;",
        "use super::super::high::Top;",
        "use crate::Top;",
        "use crate::high::Base;",
        "fn g() -> Vec<crate::high::Top> {}",
        "fn g() { use crate::high::Top; }",
        "fn g() { format!(\"{}\", crate::high::Top::new()); }",
        "macro_rules! m { () => { use $crate::{low, high::Top}; }; }",
        "struct S(#[serde(with = \"crate::high\")] u8);",
        "mod m { pub(super) use super::super::super::Top; }",
    ] {
        let expected = "pure/deep.rs:1: `pure` uses the later `high`";
        assert_eq!(planted("pure/deep.rs", code), [expected], "{code}");
    }
    let exports = planted("high.rs", "use crate::old::Base as Old;");
    assert_eq!(exports, ["high.rs:1: `high` uses the later `exports`"]);
    let methods = planted("high.rs", "impl Base {}");
    assert_eq!(methods, ["high.rs:1: adds methods to a type of `low`"]);
}

#[test]
fn a_module_is_read_like_a_crate() {
    let files = [
        ("mod.rs", "mod low; mod high;"),
        ("low.rs", "pub struct Base; use crate::part::high::Top;"),
        ("high.rs", "pub struct Top; use crate::part::low::Base;"),
    ];
    let mut files = BTreeMap::from(files.map(|(name, text)| (name.to_string(), text.to_string())));
    as_crate("part", &mut files);
    let problems = Crate { folder: "", order: &["low", "high"], pure: &[] }.problems(&files);
    assert_eq!(problems, ["low.rs:1: `low` uses the later `high`"]);
}

#[test]
fn a_module_needs_a_place_in_the_order() {
    assert_eq!(planted("lib.rs", "mod new {}"), ["`new` has no place in the order"]);
    assert_eq!(planted("high.rs", "mod new {}"), ["`high::new` has no place in the order"]);
}

#[test]
fn io_is_found_in_a_pure_layer() {
    for (code, what) in [
        ("use std::{fmt, fs::File};", "does I/O with `std::fs::File`"),
        (
            "use std::time; fn g() { time::Instant::now(); }",
            "does I/O with `std::time::Instant::now`",
        ),
        ("fn g() { println!(); }", "does I/O with `println`"),
        ("use crate::low::disk::read;", "uses `low::disk`, which does I/O with `std::fs::read`"),
    ] {
        assert_eq!(planted("pure/deep.rs", code), [format!("pure/deep.rs:1: {what}")]);
    }
}

#[test]
fn tests_comments_and_earlier_layers_are_allowed() {
    for code in ["", "#[cfg(test)] mod tests { use crate::Top; }", "/// [`crate::Top`]\nfn g() {}"]
    {
        assert_eq!(planted("pure/deep.rs", code), [""; 0], "{code}");
    }
}
