//! Connects the clients that speak frames to the node.

use super::Driver;
use crate::clients::waiting::{Waiter, detach};
use crate::clients::{Client, Session};
use crate::node::handle::STOPPING;
use quorate_api::overload::{check_age, oldest_ms};
use quorate_api::{Failure, Reply, Request};
use quorate_redis::ClientId;
use quorate_wire::frame::{Frame, Kind};
use quorate_wire::{BATCH_REQUESTS, Malformed};

/// An idle node sends on so many requests of a batch before it takes the others. With large values,
/// their loads would use up the round.
const HEAD_START: u64 = 32;

impl Driver {
    pub(super) fn open_session(&mut self, session: Session) {
        let id = self.open_client(Client::Session(Box::new(session)));
        self.take_requests(id);
        if let Some(session) = self.state.clients.session(id).filter(|_| self.shared.is_stopping())
        {
            session.stop(STOPPING);
        }
    }

    /// Returns whether the socket may have more.
    pub(super) fn receive_session(&mut self, id: ClientId, buffer: &mut [u8]) -> bool {
        let has_more = self.state.clients.session(id).is_some_and(|it| it.receive(buffer));
        self.now = self.clocks.now();
        self.take_requests(id);
        has_more
    }

    /// Takes the frames that a session has received.
    fn take_requests(&mut self, id: ClientId) {
        while let Some(session) = self.state.clients.session(id) {
            match session.next_frame() {
                None => {
                    session.note_rest(self.now.mono_us);
                    break;
                }
                Some(frame) if frame.kind == Kind::Ping => session.pong(),
                Some(frame) => {
                    if let Err(error) = self.take_batch(id, frame)
                        && let Some(session) = self.state.clients.session(id)
                    {
                        session.stop(&error.to_string());
                    }
                }
            }
        }
        self.state.clients.changed(id.place);
    }

    fn take_batch(&mut self, id: ClientId, frame: Frame) -> Result<(), Malformed> {
        let (bytes, (sent_us, mut items)) = (frame.body.len(), frame.open::<u64>()?);
        let age_us = self.state.clients.session(id).map(|it| it.age_us(sent_us, self.now.mono_us));
        let (age_ms, mut count) = ((age_us.unwrap_or(0) / 1_000) as u32, 0);
        let was_idle = self.state.waiting.is_empty();
        while items.next_item()? {
            if count == BATCH_REQUESTS {
                let what = format!("more than {BATCH_REQUESTS} requests");
                return Err(Malformed { message: "a batch", what });
            }
            let (tag, request) = items.tagged()?;
            let request = request.map(|it| detach(it, bytes, self.state.waiting.len()));
            let request = request.map_err(|malformed| Failure::Invalid(malformed.to_string()));
            let is_write = request.as_ref().is_ok_and(|it| !it.operation.is_read());
            let waiter = Waiter::Session { session: id, tag, is_write };
            match self.admit(id, age_ms, request) {
                Some(Ok(request)) => self.handle_request(waiter, request),
                Some(Err(failure)) => self.answer(waiter, Reply::Failed(failure)),
                None => break,
            }
            count += 1;
            if count == HEAD_START && was_idle && self.state.reserved.are_values_small() {
                self.give_head_start();
            }
        }
        self.state.stats.client_batches.record(count);
        Ok(())
    }

    /// Otherwise client, coordinator and replicas would only ever work in turns.
    fn give_head_start(&mut self) {
        self.carry_out();
        if self.state.failed.is_none() {
            self.flush_peers();
        }
    }

    /// `age_ms`: how much longer this request was on its way than the fastest ones of its session.
    /// None: the session was closed meanwhile.
    #[inline]
    fn admit(
        &mut self,
        id: ClientId,
        age_ms: u32,
        request: Result<Request, Failure>,
    ) -> Option<Result<Request, Failure>> {
        let session = self.state.clients.session(id)?;
        let free = self.node.in_flight_limit().saturating_sub(self.state.waiting.len());
        let share = session.expect(free);
        Some(request.and_then(|it| session.authorize(it)).and_then(|mut request| {
            share?;
            if age_ms > 0 {
                let timeout_ms = self.node.timeout_ms(&request);
                check_age(&mut request, age_ms, timeout_ms).inspect_err(|_| {
                    session.note_late(u64::from(oldest_ms(timeout_ms)) * 1_000, self.now.mono_us);
                })?;
            }
            Ok(request)
        }))
    }
}
