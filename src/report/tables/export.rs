//! The main table as Markdown and LaTeX. Names from the experiment file remain plain text in both.

use super::latex;
use super::overview::Overview;
use crate::error::ReportError;
use crate::store::files;
use quorate_formats::is_unprintable;
use serde::Serialize;
use std::path::Path;

/// A table of unescaped text.
#[derive(Serialize)]
pub(crate) struct MainTable {
    headings: Vec<String>,
    is_numeric: Vec<bool>,
    rows: Vec<Vec<String>>,
    footnote: Option<String>,
    #[serde(skip)]
    latex: String,
}

impl MainTable {
    pub fn of(overview: &Overview<'_>) -> Self {
        let (headings, rows) = (overview.headings(), overview.cells());
        let is_used = |column: &usize| rows.iter().any(|row| !row[*column].is_empty());
        let used: Vec<usize> = (0..headings.len()).filter(is_used).collect();
        let pick = |row: &Vec<String>| used.iter().map(|it| row[*it].clone()).collect::<Vec<_>>();
        let footnote = overview.legend().iter().fold(overview.caption(), |all, it| all + " " + it);
        Self {
            headings: pick(&headings),
            is_numeric: used.iter().map(|column| overview.is_numeric(*column)).collect(),
            rows: rows.iter().map(pick).collect(),
            latex: latex::table(&headings, &rows, &footnote),
            footnote: Some(footnote),
        }
    }

    pub fn write(&self, dir: &Path) -> Result<(), ReportError> {
        files::write_whole(&dir.join(files::TABLE_MARKDOWN), self.markdown().as_bytes())?;
        files::write_whole(&dir.join(files::TABLE_LATEX), self.latex.as_bytes())
    }

    /// A GitHub Flavored Markdown table.
    fn markdown(&self) -> String {
        let row = |cells: &Vec<String>| {
            format!("| {} |\n", Vec::from_iter(cells.iter().map(|it| markdown(it))).join(" | "))
        };
        let rule =
            String::from_iter(self.is_numeric.iter().map(|it| if *it { "|--:" } else { "|---" }));
        let body: String = self.rows.iter().map(row).collect();
        let footnote = self.footnote.as_ref().map(|text| format!("\n{}\n", markdown(text)));
        format!("{}{rule}|\n{body}{}", row(&self.headings), footnote.unwrap_or_default())
    }
}

fn markdown(text: &str) -> String {
    let escape = |letter: char| match letter {
        _ if "\\`*_[]<>|&~$".contains(letter) => format!("\\{letter}"),
        _ if is_unprintable(letter) => " ".to_string(),
        _ => letter.to_string(),
    };
    text.chars().map(escape).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table(name: &str) -> MainTable {
        MainTable {
            headings: vec!["choice".into(), "CPU (µs)".into()],
            is_numeric: vec![false, true],
            rows: vec![vec![name.into(), "1.5".into()]],
            footnote: None,
            latex: String::new(),
        }
    }

    #[test]
    fn a_name_stays_one_cell_of_text_in_markdown() {
        let text = table("a|b\n<i>*c*").markdown();
        let lines = ["| choice | CPU (µs) |", "|---|--:|", r"| a\|b \<i\>\*c\* | 1.5 |"];
        assert_eq!(text.lines().collect::<Vec<_>>(), lines);
    }
}
