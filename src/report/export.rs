//! The main table as Markdown and LaTeX. Names from the experiment file remain plain text in both.

use crate::overview::Overview;
use crate::{ReportError, files};
use serde::Serialize;
use std::path::Path;

/// A table of unescaped text.
#[derive(Serialize)]
pub(crate) struct MainTable {
    headings: Vec<String>,
    is_numeric: Vec<bool>,
    rows: Vec<Vec<String>>,
    footnote: Option<String>,
}

impl MainTable {
    pub fn of(overview: &Overview<'_>) -> Self {
        let (headings, rows) = (overview.headings(), overview.cells());
        let is_used = |column: &usize| rows.iter().any(|row| !row[*column].is_empty());
        let used: Vec<usize> = (0..headings.len()).filter(is_used).collect();
        let pick = |row: &Vec<String>| used.iter().map(|it| row[*it].clone()).collect::<Vec<_>>();
        Self {
            headings: pick(&headings),
            is_numeric: used.iter().map(|column| overview.is_numeric(*column)).collect(),
            rows: rows.iter().map(pick).collect(),
            footnote: overview.legend(),
        }
    }

    pub fn write(&self, dir: &Path) -> Result<(), ReportError> {
        files::write_whole(&dir.join(files::TABLE_MARKDOWN), self.markdown().as_bytes())?;
        files::write_whole(&dir.join(files::TABLE_LATEX), self.latex().as_bytes())
    }

    /// A GitHub Flavored Markdown table.
    fn markdown(&self) -> String {
        let row = |cells: &Vec<String>| format!("| {} |\n", joined(cells, markdown, " | "));
        let rule = self.alignments("|---", "|--:");
        let body: String = self.rows.iter().map(row).collect();
        let footnote = self.footnote.as_ref().map(|text| format!("\n{}\n", markdown(text)));
        format!("{}{rule}|\n{body}{}", row(&self.headings), footnote.unwrap_or_default())
    }

    /// A `tabular` to `\input`. It needs no package.
    fn latex(&self) -> String {
        let row = |cells: &Vec<String>| format!("{} \\\\\n", joined(cells, latex, " & "));
        let footnote = |text: &String| format!("\\par{{\\footnotesize {}\\par}}\n", latex(text));
        format!(
            "\\begin{{tabular}}{{{}}}\n\\hline\n{}\\hline\n{}\\hline\n\\end{{tabular}}\n{}",
            self.alignments("l", "r"),
            row(&self.headings),
            self.rows.iter().map(row).collect::<String>(),
            self.footnote.as_ref().map(footnote).unwrap_or_default()
        )
    }

    fn alignments(&self, left: &str, right: &str) -> String {
        self.is_numeric.iter().map(|is_numeric| if *is_numeric { right } else { left }).collect()
    }
}

fn joined(cells: &[String], escape: fn(&str) -> String, separator: &str) -> String {
    cells.iter().map(|cell| escape(cell)).collect::<Vec<_>>().join(separator)
}

fn markdown(text: &str) -> String {
    let escape = |letter: char| match letter {
        _ if "\\`*_[]<>|&~$".contains(letter) => format!("\\{letter}"),
        _ if letter.is_control() => " ".to_string(),
        _ => letter.to_string(),
    };
    text.chars().map(escape).collect()
}

/// Characters that LaTeX would interpret, misprint or refuse.
const LATEX_COMMANDS: [(char, &str); 12] = [
    ('\\', "\\textbackslash{}"),
    ('~', "\\textasciitilde{}"),
    ('^', "\\textasciicircum{}"),
    ('<', "\\textless{}"),
    ('>', "\\textgreater{}"),
    ('|', "\\textbar{}"),
    ('µ', "$\\mu$"),
    ('φ', "$\\varphi$"),
    ('≥', "$\\geq$"),
    ('≤', "$\\leq$"),
    ('−', "$-$"),
    ('–', "--"),
];

fn latex(text: &str) -> String {
    let escape = |letter: char| match LATEX_COMMANDS.iter().find(|it| it.0 == letter) {
        Some((_, command)) => command.to_string(),
        None if "&%$#_{}".contains(letter) => format!("\\{letter}"),
        // At the start of a row, these would be arguments of the `\\` before it.
        None if "[*".contains(letter) => format!("{{{letter}}}"),
        None if letter.is_control() => " ".to_string(),
        None => letter.to_string(),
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
        }
    }

    #[test]
    fn a_name_stays_one_cell_of_text_in_markdown() {
        let text = table("a|b\n<i>*c*").markdown();
        let lines = ["| choice | CPU (µs) |", "|---|--:|", r"| a\|b \<i\>\*c\* | 1.5 |"];
        assert_eq!(text.lines().collect::<Vec<_>>(), lines);
    }

    #[test]
    fn a_name_stays_one_cell_of_text_in_latex() {
        let text = table(r"[a_b] & 5% \bf{x}").latex();
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines[..3], [r"\begin{tabular}{lr}", r"\hline", r"choice & CPU ($\mu$s) \\"]);
        assert_eq!(lines[4], r"{[}a\_b] \& 5\% \textbackslash{}bf\{x\} & 1.5 \\");
    }
}
