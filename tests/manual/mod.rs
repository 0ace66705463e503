//! Tests of the manual: its links resolve, its examples are valid, and its transcripts run.

mod guides;
mod links;
mod transcripts;

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};
use quorate_laboratory::{Source, plan_experiment, read_experiment};
use std::fs;
use std::path::{Path, PathBuf};

/// Folders with pages, besides the parts of the manual. They are listed so that a user's own
/// results and builds are not checked.
const FOLDERS: [&str; 5] = [".", "docs", "experiments", "results", "tests/scripts"];

fn pages() -> Vec<PathBuf> {
    let entries = |folder: PathBuf| fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    let parts = entries("docs".into()).filter(|path| path.is_dir());
    let paths = FOLDERS.iter().map(PathBuf::from).chain(parts).flat_map(entries);
    paths.filter(|path| path.extension().is_some_and(|it| it == "md")).collect()
}

/// The language and text of each fenced code block of a page.
fn code_blocks(page: &Path) -> Vec<(String, String)> {
    let markdown = fs::read_to_string(page).unwrap();
    let (mut blocks, mut open) = (Vec::new(), None::<(String, String)>);
    for event in Parser::new(&markdown) {
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                open = Some((language.to_string(), String::new()));
            }
            Event::Text(text) => open.iter_mut().for_each(|(_, code)| code.push_str(&text)),
            Event::End(TagEnd::CodeBlock) => blocks.extend(open.take()),
            _ => {}
        }
    }
    blocks
}

#[test]
fn example_experiments_are_valid() {
    for name in ["experiments", "faults", "machines", "simulation", "stores", "workloads"] {
        let file = format!("docs/testbed/{name}.md");
        let mut examples = code_blocks(Path::new(&file));
        examples.retain(|(language, text)| language == "yaml" && text.starts_with("name: "));
        assert!(!examples.is_empty(), "{file} has no complete example");
        for (_, text) in examples {
            let source = Source { file: file.clone(), text };
            let spec = read_experiment(&source, &[]).unwrap_or_else(|error| panic!("{error}"));
            plan_experiment(&source, spec, &[]).unwrap_or_else(|error| panic!("{error}"));
        }
    }
}
