//! Tables as CSV.

/// Rows of equal length as CSV, in which no text is a formula.
pub fn csv(rows: &mut dyn Iterator<Item = Vec<String>>) -> Vec<u8> {
    let mut writer = csv::Writer::from_writer(Vec::new());
    for row in rows {
        writer.write_record(row.into_iter().map(as_text)).expect("the rows are equally long");
    }
    writer.into_inner().expect("writing to memory does not fail")
}

/// Twelve significant digits, which hides the rounding of binary fractions.
pub fn digits(value: f64) -> String {
    (format!("{value:.11e}").parse().unwrap_or(value) + 0.0).to_string()
}

/// Keeps a spreadsheet from running a field as a formula, by putting `'` before it. Spreadsheets in
/// many locales split at semicolons, so a cell may also begin inside a field. A cell that looks
/// guarded gets another `'`, so that a reader can always take one off.
pub fn as_text(field: String) -> String {
    if field.parse::<f64>().is_ok_and(f64::is_finite) {
        return field;
    }
    let is_padding = |c: char| c.is_whitespace() || c == '"' || c == '\'';
    let cells = field.split_inclusive([';', '\t', '\r', '\n']).flat_map(|cell| {
        let is_formula = cell.trim_start_matches(is_padding).starts_with(['=', '+', '-', '@']);
        [if is_formula { "'" } else { "" }, cell]
    });
    cells.collect()
}
