//! Text for terminals: wrapped paragraphs, and tables that fit the width.

use quorate_formats::is_unprintable;
use serde::Serialize;
use std::fmt;
use std::path::Path;
use tabled::builder::Builder;
use tabled::settings::formatting::AlignmentStrategy;
use tabled::settings::object::{Columns, Rows};
use tabled::settings::style::HorizontalLine;
use tabled::settings::{Alignment, Padding, Style, Theme};
use textwrap::{Options, WordSplitter};

/// The text with such characters spelled out as in JSON, except for line breaks and tabs. That
/// changes neither the meaning of a JSON document nor a text that is visible already.
pub fn visible(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for letter in text.chars() {
        match is_unprintable(letter) && !matches!(letter, '\n' | '\t') {
            true => shown += &format!("\\u{:04x}", u32::from(letter)),
            false => shown.push(letter),
        }
    }
    shown
}

/// A path as one word of a shell.
pub fn shell_word(path: &Path) -> String {
    shlex::try_quote(&path.to_string_lossy()).unwrap_or_default().into_owned()
}

/// Lines of at most `width` characters, each with its line break. The first is indented by
/// `indent`, the others by `hang` more. A word that is too long gets a line of its own.
pub fn wrap(text: &str, indent: usize, hang: usize, width: usize) -> String {
    let (first, others) = (" ".repeat(indent), " ".repeat(indent + hang));
    let options = Options::new(width)
        .initial_indent(&first)
        .subsequent_indent(&others)
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    // A number stays on one line with its percent sign.
    textwrap::fill(&visible(text).replace(" %", "\u{a0}%"), options).replace("\u{a0}%", " %") + "\n"
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Align {
    Left,
    Right,
}

/// A column with its heading.
pub struct Column {
    heading: String,
    align: Align,
    dispensable: u8,
}

impl Column {
    /// A column with a heading of two lines. If the table is too wide, the column with the largest
    /// `dispensable` is left out first. A column with 0 always stays.
    pub fn new(upper: &str, lower: &str, align: Align, dispensable: u8) -> Self {
        Self { heading: format!("{upper}\n{lower}"), align, dispensable }
    }

    /// A column that always stays, with a heading of any number of lines.
    pub(crate) fn headed(heading: impl Into<String>, align: Align) -> Self {
        Self { heading: heading.into(), align, dispensable: 0 }
    }
}

/// Rows below a heading. Columns without any content are left out. Displays at its full width.
pub struct TextTable {
    columns: Vec<Column>,
    rows: Vec<Vec<String>>,
    /// The rows with a line above them.
    ruled: Vec<usize>,
}

impl TextTable {
    /// A table with a line below its heading.
    pub fn new(columns: Vec<Column>) -> Self {
        Self { columns, rows: Vec::new(), ruled: vec![0] }
    }

    /// A table without lines. `numbers` lists the columns that are aligned to the right.
    pub fn plain(headings: &[&str], numbers: &[usize]) -> Self {
        let align = |index| if numbers.contains(&index) { Align::Right } else { Align::Left };
        let column = |(index, heading): (usize, &&str)| Column::headed(*heading, align(index));
        let columns = headings.iter().enumerate().map(column).collect();
        Self { columns, rows: Vec::new(), ruled: Vec::new() }
    }

    /// Adds a row with one cell for each column.
    pub fn row(&mut self, cells: Vec<String>) {
        debug_assert_eq!(cells.len(), self.columns.len());
        self.rows.push(cells.iter().map(|it| visible(it)).collect());
    }

    /// Adds a line below the rows so far.
    pub fn rule(&mut self) {
        self.ruled.push(self.rows.len());
    }

    /// The table as text of at most `width` characters, if the columns that must stay allow it.
    /// Empty without rows.
    pub fn render(&self, width: usize) -> String {
        trim_lines(&self.fit(width).1.to_string())
    }

    /// The places of the columns that are shown at this width.
    pub(crate) fn shown(&self, width: usize) -> Vec<usize> {
        self.fit(width).0
    }

    fn fit(&self, width: usize) -> (Vec<usize>, tabled::Table) {
        let has_content = |column: &usize| self.rows.iter().any(|row| !row[*column].is_empty());
        let mut shown: Vec<usize> = (0..self.columns.len()).filter(has_content).collect();
        let dispensable = |column: &usize| self.columns[*column].dispensable;
        loop {
            let table = self.layout(&shown);
            let least = shown.iter().copied().max_by_key(dispensable);
            match least.filter(|column| dispensable(column) > 0) {
                Some(column) if table.total_width() > width => shown.retain(|it| *it != column),
                _ => return (shown, table),
            }
        }
    }

    fn layout(&self, shown: &[usize]) -> tabled::Table {
        let mut builder = Builder::new();
        if !shown.is_empty() {
            builder.push_record(
                shown.iter().map(|it| visible(self.columns[*it].heading.trim_start())),
            );
        }
        for row in &self.rows {
            builder.push_record(shown.iter().map(|column| &row[*column]));
        }
        let mut theme = Theme::from_style(Style::empty());
        for row in &self.ruled {
            theme.insert_horizontal_line(row + 1, HorizontalLine::new('─'));
        }
        let mut table = builder.build();
        table.with(theme).with(Padding::new(0, 2, 0, 0)).with(AlignmentStrategy::PerLine);
        table.modify(Columns::last(), Padding::zero()).modify(Rows::first(), Alignment::bottom());
        for (place, column) in shown.iter().enumerate() {
            if self.columns[*column].align == Align::Right {
                table.modify(Columns::one(place), Alignment::right());
            }
        }
        table
    }
}

impl fmt::Display for TextTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.render(usize::MAX))
    }
}

/// A table of plain text.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub(crate) struct Sheet {
    pub headings: Vec<String>,
    pub rows: Vec<Vec<String>>,
}

impl Sheet {
    /// Without the columns that are empty in every row.
    pub fn of<const N: usize>(headings: [&str; N], rows: &[[String; N]]) -> Self {
        let used = Vec::from_iter((0..N).filter(|at| rows.iter().any(|it| !it[*at].is_empty())));
        let pick = |row: &[String; N]| used.iter().map(|at| row[*at].clone()).collect();
        Sheet { headings: pick(&headings.map(String::from)), rows: rows.iter().map(pick).collect() }
    }

    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// For a terminal. The widest columns wrap until the table fits.
    pub fn text(&self, width: usize) -> String {
        let at = |most: usize| {
            let cell = |it: &String| wrap(it, 0, 2, most).trim_end().to_string();
            let columns = self.headings.iter().map(|it| Column::headed(cell(it), Align::Left));
            let mut table = TextTable::new(columns.collect());
            self.rows.iter().for_each(|row| table.row(row.iter().map(cell).collect()));
            table.to_string()
        };
        let fits = |text: &String| text.lines().all(|it| it.chars().count() <= width);
        (12..width).rev().step_by(4).map(at).find(fits).unwrap_or_else(|| at(12))
    }
}

fn trim_lines(text: &str) -> String {
    text.lines().map(|line| format!("{}\n", line.trim_end())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table() -> TextTable {
        let mut table = TextTable::new(vec![
            Column::new("", "name", Align::Left, 0),
            Column::new("offered", "1/s", Align::Right, 2),
            Column::new("", "empty", Align::Left, 0),
            Column::new("p99", "ms", Align::Right, 1),
        ]);
        table.row(vec!["read".into(), "2,000".into(), String::new(), "1.25".into()]);
        table.rule();
        table.row(vec!["update".into(), "–".into(), String::new(), "12.3".into()]);
        table
    }

    #[test]
    fn columns_line_up_and_empty_ones_vanish() {
        let expected = "        offered   p99\n\
                        name        1/s    ms\n\
                        ─────────────────────\n\
                        read      2,000  1.25\n\
                        ─────────────────────\n\
                        update        –  12.3\n";
        assert_eq!(table().render(80), expected);
    }

    #[test]
    fn the_most_dispensable_column_goes_first() {
        let narrow = table().render(15);
        assert!(!narrow.contains("offered") && narrow.contains("p99"), "{narrow}");
        let narrowest = table().render(1);
        assert!(!narrowest.contains("p99") && narrowest.contains("update"), "{narrowest}");
    }

    #[test]
    fn lines_end_where_the_width_ends() {
        assert_eq!(wrap("one two three", 2, 0, 9), "  one two\n  three\n");
        assert_eq!(wrap("incomprehensibilities a", 0, 2, 5), "incomprehensibilities\n  a\n");
        assert_eq!(wrap("", 0, 0, 5), "\n");
    }

    #[test]
    fn numbers_stand_right() {
        let mut table = TextTable::plain(&["id", "n"], &[1]);
        assert_eq!(table.to_string(), "");
        table.row(vec!["x".into(), "10".into()]);
        assert_eq!(table.to_string(), "id   n\nx   10\n");
    }
}
