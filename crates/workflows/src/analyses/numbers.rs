//! Checks the numbers in claims against stored evidence. The results follow from the evidence, so
//! they are computed on demand and never recorded.
//!
//! A claim is first checked against the indexes of the evidence that it cites (`indexes`). Only if
//! a number stays unconfirmed are the analyses run on that evidence, and their results searched too
//! (`analyses`). For example, a sample of a cited chart is confirmed in the first step, and a
//! figure from the page "What changed" in the second. [`numbers::checked_numbers`] does the matching.

mod analyses;
mod indexes;
mod passages;
mod points;

pub(crate) use indexes::IndexCache;

use super::calculations::Calculations;
use core_services::failed;
use core_services::parsing::{FairQueue, track_reads};
use core_services::tasks::spawn_blocking;
use ledger::id::{AnyId, LedgerId};
use ledger::model::actor::Names;
use ledger::model::state::State;
use numbers::checked_numbers::{Check, Cited, Support, has_measurements};
use passages::Passage;
use points::ReportCheck;
use report::NumberPoints;
use service_types::error::ApiError;
use service_types::numbers::{Claim, TracedNumber};
use std::collections::btree_map::{BTreeMap, Entry};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::OnceCell;
use tokio::time::{Instant, timeout_at};

/// An export waits longer than `MAX_WAIT`, because a file cannot be reloaded.
pub(crate) const MAX_EXPORT_WAIT: Duration = Duration::from_secs(30);

/// The memory that a check reserves: for the indexes of its text, and the one that is being built.
const CHECK_MIB: u32 = 64;

/// Static because it protects the memory of the whole process.
static CHECKS: FairQueue = FairQueue::new(2);

impl Calculations {
    /// The numbers of a claim's prose and captions, in reading order.
    pub(crate) async fn trace_passages(
        &self,
        ledger: &LedgerId,
        state: &Arc<State>,
        claim: &Claim,
        deadline: Instant,
    ) -> Result<Vec<TracedNumber>, ApiError> {
        let mut all = Vec::new();
        for Passage { offset, claim } in passages::split(state, claim) {
            let mut numbers =
                match run_until(deadline, self.trace_claim(ledger, state, &claim)).await {
                    Some(numbers) => numbers?,
                    None => list_as_unsearched(state, &claim).await?,
                };
            for traced in &mut numbers {
                traced.number.offset += offset;
            }
            all.extend(numbers);
        }
        all.sort_by_key(|traced| traced.number.offset);
        Ok(all)
    }

    /// A check that has begun outlives its caller, so that the next one finds the indexes cached.
    async fn trace_claim(
        &self,
        ledger: &LedgerId,
        state: &Arc<State>,
        claim: &Claim,
    ) -> Result<Vec<TracedNumber>, ApiError> {
        if !has_measurements(&claim.text) {
            return Ok(Vec::new());
        }
        let permit = CHECKS.reserve(ledger, CHECK_MIB).await?;
        let service = self.clone();
        let ledger = ledger.clone();
        let state = Arc::clone(state);
        let claim = claim.clone();
        let checking = self.tasks.spawn("number_check", async move {
            let _permit = permit;
            let names = OnceCell::new();
            let checker =
                Checker { service: &service, ledger: &ledger, state: &state, names: &names };
            let support = Support::of(&state, &claim);
            let (check, _) =
                track_reads(checker.check(&claim.text, support, &mut FindingChecks::new())).await;
            check.map(Check::into_traced)
        });
        checking.await.map_err(failed)?
    }

    /// Checks the texts of the post-mortem until `max_wait` is over or the evidence store fails. A
    /// text that cites no evidence is left out, because nothing can contradict it.
    pub async fn find_number_points(
        &self,
        ledger: &LedgerId,
        state: &State,
        max_wait: Duration,
    ) -> Result<NumberPoints, ApiError> {
        let names = OnceCell::new();
        let checker = Checker { service: self, ledger, state, names: &names };
        let mut check = ReportCheck::new(checker, Instant::now() + max_wait);
        let (points, _) = track_reads(check.run()).await;
        points
    }
}

/// The numbers of a claim that there was no time to check.
async fn list_as_unsearched(state: &State, claim: &Claim) -> Result<Vec<TracedNumber>, ApiError> {
    let cited = Cited { unreadable: Support::of(state, claim).evidence, ..Cited::default() };
    let (check, _) = run_check(&claim.text, cited).await?;
    Ok(check.into_traced())
}

/// The checks of cited findings, by what they stand for. Many texts of a report cite the same ones.
type FindingChecks = BTreeMap<Vec<AnyId>, Check>;

/// Checks claims in an incident that the caller may read.
#[derive(Clone, Copy)]
struct Checker<'a> {
    service: &'a Calculations,
    ledger: &'a LedgerId,
    state: &'a State,
    /// The names tell which authors are agents. They are loaded when the first index is built.
    names: &'a OnceCell<Names>,
}

impl<'a> Checker<'a> {
    async fn load_names(self) -> Result<&'a Names, ApiError> {
        let load = || self.service.access.load_incident_names(self.ledger, self.state);
        self.names.get_or_try_init(load).await
    }

    /// Consults the cited findings first, so that a repeated number keeps their explanation.
    async fn check(
        self,
        text: &str,
        support: Support,
        known: &mut FindingChecks,
    ) -> Result<Check, ApiError> {
        let mut findings = Vec::new();
        for finding in &support.findings {
            let check = match known.entry(finding.cites.clone()) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => {
                    let support = Support::of(self.state, finding);
                    entry.insert(self.check_against(&finding.text, &support, Vec::new()).await?)
                }
            };
            findings.push(check.clone());
        }
        self.check_against(text, &support, findings).await
    }

    /// Analyzes the evidence only if its stored form leaves a number in doubt.
    async fn check_against(
        self,
        text: &str,
        support: &Support,
        findings: Vec<Check>,
    ) -> Result<Check, ApiError> {
        let (indexes, unreadable) = self.load_indexes(&support.evidence).await;
        let (lines, verdicts) = (support.lines.clone(), support.verdicts.clone());
        let cited = Cited { indexes, lines, findings, verdicts, unreadable };
        let (check, mut cited) = run_check(text, cited).await?;
        if check.is_conclusive() {
            return Ok(check);
        }
        let readable: Vec<_> =
            support.evidence.iter().copied().filter(|id| !cited.unreadable.contains(id)).collect();
        match self.load_analyses(&readable, support).await {
            Ok(analyzed) if analyzed.is_empty() => return Ok(check),
            Ok(analyzed) => cited.indexes.extend(analyzed),
            Err(_) => cited.unreadable.extend(readable),
        }
        let (wider, _) = run_check(text, cited).await?;
        Ok(check.extend(wider))
    }
}

/// `None` if the deadline passes. After it, `work` does not even start.
#[expect(clippy::disallowed_methods, reason = "the limit rations real processor time")]
async fn run_until<T>(deadline: Instant, work: impl Future<Output = T>) -> Option<T> {
    if Instant::now() < deadline { timeout_at(deadline, work).await.ok() } else { None }
}

/// Checks on a blocking thread, and hands `cited` back for a second check.
async fn run_check(text: &str, cited: Cited) -> Result<(Check, Cited), ApiError> {
    let text = text.to_owned();
    spawn_blocking(move || (Check::new(&text, &cited), cited)).await.map_err(failed)
}
