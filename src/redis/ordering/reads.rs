//! Lets the reads of a pipeline run together, and yet take effect in their order.
//!
//! Of `GET flag` and `GET data`, the second must not find older data than the flag stands for. So
//! an answer holds only if its read began after the [versions](super::versions) of all earlier
//! answers were known. Otherwise the read is repeated. The oldest read is repeated at most once.

use super::pipeline::KEPT;
use super::versions::{Moment, Versions};
use quorate_api::Failure;
use quorate_api::Request;
use quorate_strategies::conflict::Answer;
use std::collections::VecDeque;

/// The result of a request. That of a plain write has only its version, as the context.
pub type Answered = Result<Answer, Failure>;

/// `T` continues a command.
pub struct Reads<T> {
    open: VecDeque<Read<T>>,
    /// By then, all reads that have left had taken effect.
    floor: Moment,
    /// Of the answers that wait.
    bytes: usize,
}

struct Read<T> {
    number: u64,
    request: Request,
    began: Moment,
    /// With the moment since which its version is known.
    answer: Option<(T, Answered, Moment)>,
}

impl<T> Default for Reads<T> {
    fn default() -> Self {
        Reads { open: VecDeque::new(), floor: 0, bytes: 0 }
    }
}

fn bytes(answered: &Answered) -> usize {
    answered.iter().flat_map(|it| &it.values).map(|it| it.payload.value.len()).sum()
}

impl<T> Reads<T> {
    /// The numbers must rise.
    pub fn begin(&mut self, number: u64, request: Request, now: Moment) {
        debug_assert!(self.open.back().is_none_or(|it| it.number < number));
        self.open.push_back(Read { number, request, began: now, answer: None });
    }

    fn index(&self, number: u64) -> Option<usize> {
        self.open.iter().position(|it| it.number == number)
    }

    pub fn has(&self, number: u64) -> bool {
        self.index(number).is_some()
    }

    pub fn answer(&mut self, number: u64, then: T, answered: Answered, versions: &mut Versions) {
        let Some(read) = self.index(number).map(|at| &mut self.open[at]) else { return };
        let known = match &answered {
            Ok(answer) => versions.note_read(&read.request.key, answer),
            Err(_) => {
                // A failure fits any order.
                read.began = Moment::MAX;
                0
            }
        };
        self.bytes += bytes(&answered);
        read.answer = Some((then, answered, known));
    }

    /// The oldest read, if it has an answer that holds.
    pub fn pop(&mut self) -> Option<(T, Answered)> {
        let read = self.open.pop_front_if(|it| it.answer.is_some() && it.began >= self.floor)?;
        let (then, answered, known) = read.answer?;
        if self.open.is_empty() {
            self.open.shrink_to(KEPT);
        }
        self.floor = self.floor.max(known);
        self.bytes -= bytes(&answered);
        Some((then, answered))
    }

    /// Gives `send` the reads whose answers will never hold.
    pub fn repeat(&mut self, now: Moment, mut send: impl FnMut(T, Request)) {
        for read in self.open.iter_mut().filter(|it| it.began < self.floor) {
            if let Some((then, answered, _)) = read.answer.take() {
                self.bytes -= bytes(&answered);
                read.began = now;
                send(then, read.request.clone());
            }
        }
    }

    pub fn answer_bytes(&self) -> usize {
        self.bytes
    }

    /// Its size in memory, without the answers.
    pub fn bytes(&self) -> usize {
        self.open.capacity() * size_of::<Read<T>>()
    }
}
