//! The file of a scenario. It has blocks of statements, and each block is followed by its output.
//!
//! ```text
//!   # A comment.
//!   put n1 color red         statements, up to `---` or an empty line
//!   get n2 color
//!   get n2 color \
//!     level=one              one statement, on two lines
//!   ---
//!        0.550 ms  …         their output, up to an empty line; not read, but written anew
//! ```
//!
//! The output may be missing, as in the scripts that exploration prints.

use super::history::describe;
use super::parse::{ParseError, SyntaxError, statement};
use super::{Observer, Player, ScenarioError, Setup, Statement};

/// A parsed file.
#[derive(Clone, Debug, PartialEq)]
pub struct Script {
    pub blocks: Vec<Block>,
}

/// Some statements with a common output.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Block {
    /// The original lines, including comments.
    pub lines: Vec<String>,
    /// The statements with their line numbers, from 1.
    pub statements: Vec<(usize, Statement)>,
}

/// The error of a statement that has failed.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[error("line {line}: `{statement}`: {error}")]
pub struct ScriptError {
    pub line: usize,
    pub statement: Box<Statement>,
    pub error: ScenarioError,
}

impl Script {
    /// Parses a file.
    ///
    /// # Errors
    /// If a line is not a valid statement, names a node that does not exist, or is not allowed at
    /// its position.
    pub fn parse(text: &str) -> Result<Script, ParseError> {
        let mut script = Script { blocks: Vec::new() };
        let (mut block, mut output, mut nodes) = (Block::default(), false, None);
        let mut current = ContinuedLine::default();
        for (index, line) in text.lines().enumerate() {
            let number = index + 1;
            if line.trim().is_empty() && !current.continues {
                script.blocks.push(std::mem::take(&mut block));
                output = false;
                continue;
            }
            if output && matches!(statement(line, nodes), Ok(Some(_))) {
                let problem =
                    "found a statement in the output of a block; allowed: after an empty line";
                return Err(SyntaxError::new(1, problem).on(number));
            } else if output {
                continue;
            }
            output = line.trim_end() == "---";
            if output {
                if block.statements.is_empty() {
                    let problem = "found `---`; allowed: a statement, whose output it begins";
                    return Err(SyntaxError::new(1, problem).on(number));
                }
                continue;
            }
            block.lines.push(line.trim_end().to_string());
            current.push(number, line);
            if current.continues {
                continue;
            }
            let current = std::mem::take(&mut current);
            let found = statement(&current.text, nodes).map_err(|error| current.locate(error))?;
            if let Some(found) = found {
                nodes = Some(check_place(&found, nodes).map_err(|error| current.locate(error))?);
                block.statements.push((current.first(), found));
            }
        }
        if current.continues {
            let end = current.text.chars().count();
            return Err(
                current.locate(SyntaxError::new(end, "the file ends; allowed: a line after `\\`"))
            );
        }
        script.blocks.push(block);
        script.blocks.retain(|block| !block.lines.is_empty());
        match nodes {
            Some(_) => Ok(script),
            None => Err(SyntaxError::new(1, "found no statement; allowed: `cluster` first").on(1)),
        }
    }

    /// The setup of the cluster, from the first statement.
    pub fn setup(&self) -> Setup {
        match self.statements().next() {
            Some(Statement::Cluster(setup)) => setup.clone(),
            _ => Setup::default(),
        }
    }

    /// All statements, in order.
    pub fn statements(&self) -> impl Iterator<Item = &Statement> {
        self.blocks.iter().flat_map(|block| block.statements.iter().map(|(_, it)| it))
    }

    /// Changes the seed of the cluster, also in the text.
    pub fn reseed(&mut self, seed: u64) {
        let Some(block) = self.blocks.iter_mut().find(|block| !block.statements.is_empty()) else {
            return;
        };
        if let Some((_, Statement::Cluster(setup))) = block.statements.first_mut() {
            setup.0.retain(|(name, _)| name != "seed");
            setup.0.push(("seed".to_string(), seed.to_string()));
            let begins = |line: &String| line.trim_start().starts_with("cluster");
            let Some(first) = block.lines.iter().position(begins) else { return };
            let more = block.lines[first..].iter().take_while(|line| line.ends_with('\\')).count();
            block.lines.splice(first..=first + more, [setup.to_string()]);
        }
    }

    /// Runs all blocks. After each block, `emit` gets its text with the real output.
    ///
    /// # Errors
    /// Stops at the first statement that fails. Its block is the last one for `emit`.
    pub fn play<O: Observer>(
        &self,
        player: &mut Player<O>,
        mut emit: impl FnMut(&str),
    ) -> Result<(), ScriptError> {
        for (index, block) in self.blocks.iter().enumerate() {
            let mut text = if index == 0 { String::new() } else { "\n".to_string() };
            block.lines.iter().for_each(|line| add(&mut text, line));
            if block.statements.is_empty() {
                emit(&text);
                continue;
            }
            add(&mut text, "---");
            let played = block.play(player, &mut text);
            emit(&text);
            played?;
        }
        Ok(())
    }
}

/// The lines of one statement. A line that ends with `\` continues in the next.
#[derive(Default)]
struct ContinuedLine {
    text: String,
    /// For each line, its number and how many characters are before it in `text`.
    lines: Vec<(usize, usize)>,
    continues: bool,
}

impl ContinuedLine {
    fn push(&mut self, number: usize, line: &str) {
        self.lines.push((number, self.text.chars().count()));
        let line = line.trim_end();
        let rest = line.strip_suffix('\\').filter(|rest| rest.ends_with(' '));
        self.continues = rest.is_some() && !line.trim_start().starts_with('#');
        self.text.push_str(if self.continues { rest.unwrap_or(line) } else { line });
    }

    fn first(&self) -> usize {
        self.lines.first().map_or(1, |line| line.0)
    }

    fn locate(&self, error: SyntaxError) -> ParseError {
        let before = |line: &&(usize, usize)| line.1 < error.column;
        let (number, start) = self.lines.iter().rev().find(before).copied().unwrap_or((1, 0));
        SyntaxError { column: error.column - start, ..error }.on(number)
    }
}

fn add(text: &mut String, line: &str) {
    text.push_str(line);
    text.push('\n');
}

/// Checks that the statement is allowed at this position. Returns the size of the cluster.
fn check_place(statement: &Statement, nodes: Option<u16>) -> Result<u16, SyntaxError> {
    match (statement, nodes) {
        (Statement::Cluster(setup), None) => setup
            .config()
            .map(|config| config.nodes)
            .map_err(|bad| SyntaxError::new(1, bad.to_string())),
        (Statement::Cluster(_), Some(_)) => Err(SyntaxError::new(
            1,
            "found a second `cluster`; allowed: one, as the first statement",
        )),
        (_, Some(nodes)) => Ok(nodes),
        (_, None) => Err(SyntaxError::new(1, "invalid first statement; allowed: `cluster`")),
    }
}

impl Block {
    fn play<O: Observer>(
        &self,
        player: &mut Player<O>,
        text: &mut String,
    ) -> Result<(), ScriptError> {
        let before = text.len();
        for (line, statement) in &self.statements {
            let played = player.play(statement);
            describe(player.world(), player.history()).iter().for_each(|line| add(text, line));
            if let Err(error) = played {
                add(text, &format!("stopped at `{statement}`: {error}"));
                let statement = Box::new(statement.clone());
                return Err(ScriptError { line: *line, statement, error });
            }
        }
        if text.len() == before {
            add(text, "ok");
        }
        Ok(())
    }
}
