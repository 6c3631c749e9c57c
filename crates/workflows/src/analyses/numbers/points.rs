//! Checks all texts of the post-mortem. Each result is cached, so that the preview after a save
//! checks only the text that has changed.

use super::passages::{self, Passage};
use super::{CHECK_MIB, CHECKS, Checker, FindingChecks, run_until};
use core_services::caches::{Cache, Caches, Cost};
use core_services::parsing::{check_reads, has_read_all};
use futures::FutureExt;
use ledger::id::LedgerId;
use ledger::model::state::State;
use ledger::text::citations;
use numbers::checked_numbers::{Support, has_measurements, list_claims};
use report::{Doubt, DoubtfulNumber, NumberPoints};
use service_types::error::ApiError;
use service_types::numbers::{Claim, Reason, TracedNumber};
use std::hash::{DefaultHasher, Hash, Hasher};
use tokio::time::Instant;

/// Holds the texts of some twenty reports of the largest size.
const CACHE_BYTES: u64 = 4 * 1024 * 1024;

#[derive(PartialEq, Eq, Hash)]
pub(super) struct TextKey {
    ledger: LedgerId,
    text: String,
    /// A hash of everything else that the result depends on.
    revision: u64,
}

pub(super) type ResultCache = Cache<TextKey, Vec<DoubtfulNumber>>;

pub(super) fn build_cache(caches: &Caches) -> ResultCache {
    Cache::new(caches, CACHE_BYTES, |key: &TextKey, numbers: &Vec<DoubtfulNumber>| {
        Cost::of_bytes(size_of::<TextKey>() + key.text.len() + size_of_val(numbers.as_slice()))
    })
}

pub(super) struct ReportCheck<'a> {
    checker: Checker<'a>,
    deadline: Instant,
    /// A hasher that already includes what all texts depend on.
    shared: DefaultHasher,
    findings: FindingChecks,
}

impl<'a> ReportCheck<'a> {
    pub fn new(checker: Checker<'a>, deadline: Instant) -> Self {
        Self {
            checker,
            deadline,
            shared: hash_evidence(checker.state),
            findings: FindingChecks::new(),
        }
    }

    pub async fn run(&mut self) -> Result<NumberPoints, ApiError> {
        let state = self.checker.state;
        let mut points = NumberPoints::default();
        // Typed sections come first, because their marks matter most if the time runs out.
        for section in state.list_written_sections() {
            let text = section.text.clone().unwrap_or_default();
            // A section can start from the record's sentence about what followed an action.
            let cited = citations(&text).into_iter();
            let cites = cited.flat_map(|(id, _)| passages::list_measurements(state, id)).collect();
            points.add_section(state, &section, self.check_text(&Claim::new(text, cites)).await?);
        }
        for (place, claim) in list_claims(state) {
            points.add_text(state, place, &claim.text, self.check_text(&claim).await?);
        }
        Ok(points)
    }

    async fn check_text(&mut self, claim: &Claim) -> Result<Vec<DoubtfulNumber>, ApiError> {
        let mut all = Vec::new();
        for Passage { offset, claim } in passages::split(self.checker.state, claim) {
            let mut numbers = self.check_passage(claim).await?;
            for number in &mut numbers {
                number.offset += offset;
            }
            all.extend(numbers);
        }
        all.sort_by_key(|number| number.offset);
        Ok(all)
    }

    /// Finds nothing if the time is over or the evidence store has failed. That is not cached.
    async fn check_passage(&mut self, claim: Claim) -> Result<Vec<DoubtfulNumber>, ApiError> {
        let Checker { service, ledger, state, .. } = self.checker;
        let support = Support::of(state, &claim);
        let key = TextKey {
            ledger: ledger.clone(),
            text: claim.text,
            revision: self.compute_revision(&support),
        };
        let slot = service.memory.indexes.results.slot(key);
        if let Some(numbers) = slot.get().await {
            return Ok(numbers);
        }
        if support.evidence.is_empty() || !has_measurements(&slot.key().text) {
            return Ok(Vec::new());
        }
        // The check is a large future, of which each caller would otherwise keep a copy on the stack.
        let deadline = self.deadline;
        let checking = async {
            let _permit = CHECKS.reserve(ledger, CHECK_MIB).await?;
            self.checker.check(&slot.key().text, support, &mut self.findings).boxed().await
        };
        let traced = match run_until(deadline, checking).await.transpose()? {
            // After a failed read, a missing number may be in the evidence that was not read.
            Some(check) if check.is_conclusive() || check_reads().is_ok() => check.into_traced(),
            _ => return Ok(Vec::new()),
        };
        let numbers: Vec<_> = traced.iter().filter_map(find_doubt).collect();
        if has_read_all() && traced.iter().all(|number| number.reason != Some(Reason::Unsearched)) {
            slot.insert(numbers.clone()).await;
        }
        Ok(numbers)
    }

    fn compute_revision(&self, support: &Support) -> u64 {
        let mut hasher = self.shared.clone();
        // Several of its parts have no `Hash`.
        format!("{support:?}").hash(&mut hasher);
        hasher.finish()
    }
}

/// Covers all evidence, because an analysis also reads what was collected with the cited pieces.
fn hash_evidence(state: &State) -> DefaultHasher {
    let mut hasher = DefaultHasher::new();
    state.redactions.len().hash(&mut hasher);
    for record in state.evidence.values() {
        (record.id, record.blob().is_some()).hash(&mut hasher);
        for write in state.field_writes.of_item(record.id.into()) {
            write.stamp.seq.hash(&mut hasher);
        }
    }
    // A text may repeat a number that a finding has from its own citations.
    for finding in state.findings.values() {
        (finding.amended.len(), finding.cites.len()).hash(&mut hasher);
    }
    hasher
}

/// A number that is merely not traced may well be right, so it is no open point.
fn find_doubt(traced: &TracedNumber) -> Option<DoubtfulNumber> {
    let doubt = match traced.reason? {
        Reason::Absent if traced.is_contradicted() => Doubt::Absent,
        Reason::Reported => Doubt::Reported,
        _ => return None,
    };
    Some(DoubtfulNumber::new(&traced.number.text, traced.number.offset, doubt))
}
