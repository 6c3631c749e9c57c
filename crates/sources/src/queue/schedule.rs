//! Decides which requests run: FIFO within a stream and round-robin across streams. The last free
//! permit is kept for users, whose requests therefore pass automatic ones.

use super::Entry;
use crate::Initiator;
use ledger::id::{LedgerId, StreamKey};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use store::coordination::ServerId;

/// The number of streams whose last turn is tracked.
const MAX_TURNS: usize = 128;

pub(super) struct ServerTickets {
    pub server: ServerId,
    /// The concurrency limit as this server knows it.
    pub permits: usize,
    /// By number, which is the order of arrival.
    pub tickets: BTreeMap<u64, Demand>,
}

/// What a ticket was issued for.
#[derive(Clone)]
pub(super) struct Demand {
    pub initiator: Initiator,
    /// `None` for a background request, which starts at once or not at all.
    pub entry: Option<Entry>,
}

/// The requests of all servers.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Schedule {
    /// In starting order.
    running: Vec<Request>,
    /// In order of arrival.
    waiting: Vec<Request>,
    /// Streams, the least recently served first.
    turns: VecDeque<(LedgerId, StreamKey)>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Request {
    server: ServerId,
    number: u64,
    /// While servers disagree about the limit, the lowest applies.
    permits: usize,
    /// A stored schedule may have none.
    #[serde(default)]
    initiator: Initiator,
    entry: Option<Entry>,
}

impl Schedule {
    /// Adds and removes requests to match a server's tickets, and starts as many as the limit
    /// allows. `previous` is the schedule that the server has acted on.
    pub fn merge(&mut self, own: &ServerTickets, previous: &Self) {
        let ServerTickets { server, permits, .. } = *own;
        self.retain(|request| {
            request.server != server || own.tickets.contains_key(&request.number)
        });
        let mut background = Vec::new();
        for (&number, demand) in &own.tickets {
            let Demand { initiator, entry } = demand.clone();
            let request = Request { server, number, permits, initiator, entry };
            if let Some(known) = self.find_mut(server, number) {
                *known = request;
            } else if previous.find_running(server, number).is_some() {
                // The others considered this server dead, but its request is still running.
                self.running.push(request);
            } else if request.entry.is_some() {
                self.waiting.push(request);
            } else {
                background.push(request);
            }
        }
        self.start_waiting();
        let limit = self.limit().min(permits);
        for request in background {
            if request.may_start(self.running.len(), limit) {
                self.running.push(request);
            }
        }
        if self.running.is_empty() {
            self.turns.clear();
        }
    }

    pub(crate) fn retain_servers(&mut self, servers: &[ServerId]) {
        self.retain(|request| servers.contains(&request.server));
    }

    /// A request that was started under a higher limit waits for those started before it.
    pub(crate) fn may_run(&self, own: &ServerTickets, number: u64) -> bool {
        self.find_running(own.server, number).is_some_and(|position| position < own.permits)
    }

    pub fn count_waiting(&self, initiator: Initiator) -> usize {
        self.waiting.iter().filter(|request| request.initiator == initiator).count()
    }

    pub(crate) fn count_except(&self, server: ServerId) -> usize {
        self.requests().filter(|request| request.server != server).count()
    }

    /// Pairs each query with its queue position, which is 0 while it runs.
    pub(crate) fn into_places(mut self) -> Vec<(Entry, u32)> {
        let limit = self.limit();
        let goes_first = |request: &Request| request.initiator.count_reserved(limit) == 0;
        let running = std::mem::take(&mut self.running).into_iter().map(|request| (request, 0));
        let take = || self.take_next(goes_first).or_else(|| self.take_next(|_| true));
        let waiting = std::iter::from_fn(take).zip(1..);
        running
            .chain(waiting)
            .filter_map(|(request, place)| Some((request.entry?, place)))
            .collect()
    }

    fn start_waiting(&mut self) {
        let limit = self.limit();
        for running in self.running.len()..limit {
            let Some(next) = self.take_next(|request| request.may_start(running, limit)) else {
                return;
            };
            self.running.push(next);
        }
    }

    /// Removes the earliest eligible request of the stream that was served least recently.
    fn take_next(&mut self, is_eligible: impl Fn(&Request) -> bool) -> Option<Request> {
        let eligible = self.waiting.iter().enumerate().filter(|(_, request)| is_eligible(request));
        let last_turns = eligible.map(|(index, request)| (index, self.find_turn(request)));
        let (index, last_turn) = last_turns.min_by_key(|(_, turn)| *turn)?;
        if let Some(outdated) = last_turn.or((self.turns.len() >= MAX_TURNS).then_some(0)) {
            self.turns.remove(outdated);
        }
        let next = self.waiting.remove(index);
        let stream = next.entry.as_ref().map(|entry| (entry.ledger.clone(), entry.stream.clone()));
        self.turns.extend(stream);
        Some(next)
    }

    fn find_turn(&self, request: &Request) -> Option<usize> {
        let Entry { ledger, stream, .. } = request.entry.as_ref()?;
        self.turns.iter().position(|turn| (&turn.0, &turn.1) == (ledger, stream))
    }

    fn find_running(&self, server: ServerId, number: u64) -> Option<usize> {
        self.running.iter().position(|request| request.is(server, number))
    }

    fn find_mut(&mut self, server: ServerId, number: u64) -> Option<&mut Request> {
        self.running.iter_mut().chain(&mut self.waiting).find(|request| request.is(server, number))
    }

    fn limit(&self) -> usize {
        self.requests().map(|request| request.permits).min().unwrap_or(usize::MAX)
    }

    fn requests(&self) -> impl Iterator<Item = &Request> {
        self.running.iter().chain(&self.waiting)
    }

    fn retain(&mut self, keep: impl Fn(&Request) -> bool) {
        self.running.retain(&keep);
        self.waiting.retain(&keep);
    }
}

impl Request {
    fn may_start(&self, running: usize, limit: usize) -> bool {
        running + self.initiator.count_reserved(limit) < limit
    }

    fn is(&self, server: ServerId, number: u64) -> bool {
        self.server == server && self.number == number
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;

    /// The first letter of a query's name is its stream. An empty name is a background request.
    fn build_tickets(server: i64, permits: usize, names: &[&str]) -> ServerTickets {
        let entries = names.iter().map(|name| {
            let (stream, evidence) = (name.get(..1)?.into(), (*name).to_owned());
            Some(Entry { ledger: "incident".into(), evidence, stream, since: Micros(0) })
        });
        let demands = entries.map(|entry| Demand { initiator: Initiator::User, entry });
        ServerTickets { server: ServerId(server), permits, tickets: (0..).zip(demands).collect() }
    }

    fn build_automatic(server: i64, permits: usize, names: &[&str]) -> ServerTickets {
        let mut own = build_tickets(server, permits, names);
        own.tickets.values_mut().for_each(|demand| demand.initiator = Initiator::Inquest);
        own
    }

    fn merge_all(servers: &[&ServerTickets]) -> Schedule {
        let mut schedule = Schedule::default();
        for own in servers {
            schedule.merge(own, &Schedule::default());
        }
        schedule
    }

    fn describe(schedule: Schedule) -> Vec<String> {
        let places = schedule.into_places().into_iter();
        places.map(|(entry, place)| format!("{place} {}", entry.evidence)).collect()
    }

    #[test]
    fn the_automatic_work_of_all_servers_leaves_the_last_permit_to_users() {
        let first = build_automatic(1, 3, &["a1"]);
        let second = build_automatic(2, 3, &["", "b1", "b2"]);
        let schedule = merge_all(&[&first, &second, &build_tickets(3, 3, &["b3", "b4"])]);
        assert!(!schedule.may_run(&second, 0));
        assert_eq!(describe(schedule), ["0 a1", "0 b1", "0 b3", "1 b4", "2 b2"]);
    }

    #[test]
    fn automatic_work_takes_turns_with_users_for_an_only_permit() {
        let automatic = build_automatic(1, 1, &["a1", "b1"]);
        let schedule = merge_all(&[&automatic, &build_tickets(2, 1, &["c1"])]);
        assert_eq!(describe(schedule), ["0 a1", "1 b1", "2 c1"]);
    }

    #[test]
    fn streams_take_turns_across_servers_however_often_they_merge() {
        let first = build_tickets(1, 1, &["a1", "a2"]);
        let second = build_tickets(2, 1, &["a3", "b1"]);
        let schedule = merge_all(&[&first, &second, &first, &second]);
        assert_eq!(describe(schedule), ["0 a1", "1 b1", "2 a2", "3 a3"]);
    }

    #[test]
    fn the_lowest_limit_applies_to_queries_and_background_requests() {
        let outdated = build_tickets(2, 4, &["", "b1"]);
        let schedule = merge_all(&[&build_tickets(1, 1, &["a1"]), &outdated]);
        assert!(!schedule.may_run(&outdated, 0));
        assert_eq!(describe(schedule), ["0 a1", "1 b1"]);
    }

    #[test]
    fn a_lowered_limit_holds_back_a_request_that_had_a_permit() {
        let mut own = build_tickets(1, 4, &["a1", "a2"]);
        let schedule = merge_all(&[&own]);
        assert!(schedule.may_run(&own, 1));
        own.permits = 1;
        assert_eq!([0, 1].map(|number| schedule.may_run(&own, number)), [true, false]);
    }

    #[test]
    fn a_server_that_was_considered_dead_reports_its_running_query_again() {
        let (first, second) = (build_tickets(1, 1, &["a1", "a2"]), build_tickets(2, 1, &["b1"]));
        let before = merge_all(&[&first, &second]);
        let mut schedule = before.clone();
        schedule.retain_servers(&[second.server]);
        schedule.merge(&second, &before);
        assert_eq!(describe(schedule.clone()), ["0 b1"]);
        schedule.merge(&first, &before);
        assert_eq!(describe(schedule), ["0 b1", "0 a1", "1 a2"]);
    }
}
