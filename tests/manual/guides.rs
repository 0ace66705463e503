//! The guide of each family of strategies agrees with its trait, its laws and its example.

use super::code_blocks;
use quorate::laws::{Kind, names};
use quorate::strategies::registry::{AnyChoice, FAMILIES};
use std::fs::read_to_string;

/// Without spaces, and without what tells a method with a default from its signature.
fn bare(code: &str) -> String {
    let code = code.replace("(_", "(").replace(" _", " ");
    code.chars().filter(|it| !it.is_whitespace()).collect::<String>().trim_end_matches(';').into()
}

fn assert_is_quoted(page: &str, sources: &[String]) {
    let source = bare(&String::from_iter(sources.iter().map(|it| read_to_string(it).unwrap())));
    for (_, code) in code_blocks(page.as_ref()).iter().filter(|it| it.0 == "rust") {
        for line in code.lines() {
            assert!(source.contains(&bare(line)), "{page}: `{line}` is not in {sources:?}");
        }
    }
}

#[test]
fn each_guide_has_every_method_and_every_law() {
    let overview = "docs/strategies/README.md";
    assert_is_quoted(overview, &["examples/strategies/retry.rs".to_string()]);
    let guards = read_to_string("strategies/guard/families.rs").unwrap();
    for family in FAMILIES {
        let (page, module) =
            (format!("docs/strategies/{family}.md"), format!("strategies/{family}/mod.rs"));
        let files = std::fs::read_dir(format!("strategies/{family}")).unwrap();
        let mut sources = Vec::from_iter(files.map(|it| it.unwrap().path().display().to_string()));
        sources.retain(|it| it.ends_with(".rs"));
        sources.push(format!("examples/strategies/{family}.rs"));
        assert_is_quoted(&page, &sources);
        let text = read_to_string(&page).unwrap() + &read_to_string(overview).unwrap();
        let module = read_to_string(module).unwrap();
        for body in module.split("pub trait ").skip(1).filter_map(|it| it.split("\n}").next()) {
            for method in body.split("    fn ").skip(1).filter_map(|it| it.split('(').next()) {
                let is_hidden = body.contains(&format!("#[doc(hidden)]\n    fn {method}("));
                let is_named = text.contains(&format!("`{method}`"));
                assert!(is_named || is_hidden, "{page} lacks `{method}`");
                assert!(guards.contains(&format!("fn {method}(")), "no guard has `{method}`");
            }
        }
        let laws = names(AnyChoice::all().iter().find(|it| it.family() == *family).unwrap());
        for (name, kind) in &laws {
            let kind = if *kind == Kind::Safety { "safety" } else { "quality" };
            assert!(text.contains(&format!("| `{name}` | {kind} |")), "{page} lacks `{name}`");
        }
        let rows = ["| safety |", "| quality |"].map(|kind| text.matches(kind).count());
        assert_eq!(rows[0] + rows[1], laws.len(), "{page} has a law that does not exist");
    }
}
