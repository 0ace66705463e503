//! Plain text for LaTeX, and an estimate of its width.

use quorate_formats::is_unprintable;

/// Characters that LaTeX would interpret, misprint or refuse.
const COMMANDS: [(char, &str); 17] = [
    ('\\', "\\textbackslash{}"),
    ('~', "\\textasciitilde{}"),
    ('^', "\\textasciicircum{}"),
    ('<', "\\textless{}"),
    ('>', "\\textgreater{}"),
    ('|', "\\textbar{}"),
    ('"', "\\texttt{\\char34}"),
    ('`', "\\textasciigrave{}"),
    ('µ', "$\\mu$"),
    ('φ', "$\\varphi$"),
    ('θ', "$\\theta$"),
    ('≥', "$\\geq$"),
    ('≤', "$\\leq$"),
    ('×', "$\\times$"),
    ('−', "$-$"),
    ('–', "\\textendash{}"),
    ('—', "\\textemdash{}"),
];
/// The Latin characters that LaTeX's default font encoding lacks.
const LACKING: &str = "«»ÐÞðþĄąĐđĘęĦħĮįĸĿŀŉŊŋŦŧŲų";

fn command(letter: char) -> Option<&'static str> {
    COMMANDS.iter().find(|it| it.0 == letter).map(|it| it.1)
}

/// Whether pdfLaTeX can print it without a package.
fn is_printable(letter: char) -> bool {
    let is_latin = ('¡'..='ž').contains(&letter) && !LACKING.contains(letter);
    letter.is_ascii() || is_latin || command(letter).is_some()
}

fn escape_letter(letter: char) -> String {
    match command(letter) {
        Some(command) => command.to_string(),
        None if "&%$#_{}".contains(letter) => format!("\\{letter}"),
        // These would be arguments of a command before them, or form ligatures.
        None if "[*-'".contains(letter) => format!("{{{letter}}}"),
        None if is_printable(letter) => letter.to_string(),
        // pdfLaTeX would stop. Engines that read Unicode define `\Umathcode`.
        None => {
            format!("{{\\ifdefined\\Umathcode{{}}{letter}\\else[U+{:04X}]\\fi}}", letter as u32)
        }
    }
}

pub fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| it.is_whitespace() || is_unprintable(it)).filter(|it| !it.is_empty())
}

/// Text for a column of `room` em. A word that is wider may break anywhere.
pub fn escape(text: &str, room: f64) -> String {
    let word = |word: &str| {
        let joint = if width(word) > room { "\\allowbreak{}" } else { "" };
        Vec::from_iter(word.chars().map(escape_letter)).join(joint)
    };
    Vec::from_iter(words(text).map(word)).join(" ")
}

/// An upper bound in em, for Computer Modern and Times.
pub fn width(text: &str) -> f64 {
    let of = |letter: char| match letter {
        ' ' | 'f' | 'j' | '-' | '!' | '[' | ']' | '\'' => 0.34,
        'i' | 'l' | '.' | ',' | ':' | ';' => 0.28,
        'r' | 's' | 't' | '(' | ')' => 0.4,
        'c' | 'e' | 'z' => 0.45,
        '0'..='9' | 'a' | 'g' | 'o' | '/' | '*' | '_' => 0.505,
        'm' | 'w' | '%' => 0.84,
        'b'..='y' => 0.56,
        'M' | 'W' | '@' => 1.03,
        _ if letter.is_ascii() => 0.8,
        _ if is_printable(letter) => 1.03,
        _ => 6.5,
    };
    text.chars().map(of).sum()
}

/// How many lines a text takes in a column of `room` em.
pub fn lines(text: &str, room: f64) -> usize {
    let (mut lines, mut used) = (1, 0.0);
    for word in words(text).map(width) {
        if used > 0.0 && used + word > room {
            (lines, used) = (lines + 1, 0.0);
        }
        lines += ((word / room).ceil() as usize).saturating_sub(1);
        used += word + width(" ");
    }
    lines
}
