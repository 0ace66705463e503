//! Turns atomic operations into programs with the same effect, as a node's Redis port sends them.

use super::World;
use quorate_api::atomic::program::{Held, Logic, Program, Updated};
use quorate_api::atomic::{ATOMICS, Atomic, Update};
use quorate_api::{Operation, Request};
use quorate_protocol::{ClientTag, Input, Preparation, apply_atomic};
use quorate_strategies::NodeId;
use std::sync::{Arc, Mutex, PoisonError};

struct Equivalent {
    atomic: Atomic,
    /// Like a script, it needs a preparation for each value.
    is_slow: bool,
    prepared: Mutex<Option<Held>>,
}

impl Logic for Equivalent {
    fn run(&self, held: &Held) -> Option<Updated> {
        let prepared = self.prepared.lock().unwrap_or_else(PoisonError::into_inner);
        let prepared = prepared.as_ref().filter(|it| it.value == held.value);
        apply_atomic(&self.atomic, if self.is_slow { prepared? } else { held })
    }
}

impl World {
    /// Of four requests, one stays as it is, one becomes a quick program, and two slow ones.
    pub(super) fn as_program(&self, node: NodeId, tag: ClientTag, mut request: Request) -> Request {
        if let (Operation::Atomic(atomic), Some(_)) = (&request.operation, self.files.programs)
            && !tag.is_multiple_of(4)
            && self.node(node).is_some_and(|it| it.require(ATOMICS).is_ok())
        {
            let (is_slow, prepared) = (tag % 4 > 1, Mutex::default());
            let logic = Equivalent { atomic: Atomic::clone(atomic), is_slow, prepared };
            let mut program = Program::new(Arc::new(logic), atomic.bytes());
            program.only_deletes = atomic.only_deletes();
            program.is_often_skipped = !is_slow && atomic.is_often_skipped();
            program.is_conditional = atomic.is_conditional();
            request.operation = Atomic::new(Update::Program(program)).into();
        }
        request
    }

    pub(super) fn prepared(&mut self, node: NodeId, preparation: &Preparation) {
        let mut held = preparation.held.clone();
        for logic in preparation.programs.iter().filter_map(Program::logic_as::<Equivalent>) {
            *logic.prepared.lock().unwrap_or_else(PoisonError::into_inner) = Some(held.clone());
            if let Some(value) = apply_atomic(&logic.atomic, &held).and_then(|it| it.write) {
                held.value = value;
            }
        }
        self.preparations += 1;
        self.step(node, Input::Prepared(preparation.round));
    }
}
