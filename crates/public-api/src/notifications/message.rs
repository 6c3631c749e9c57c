//! Which events the chat hears of, and in which words.

use super::correction::{self, Correction};
use super::poster::{Poster, Timing, wait_for_store};
use super::recovery::{self, LastChange};
use super::text::{quote, write_message};
use core_services::access::command_line_session;
use core_services::reading::event_feed::Change;
use ledger::id::{LedgerId, Slug};
use ledger::model::event::{Event, HypothesisEvent, IncidentEvent, IncidentState, RetractionEvent};
use ledger::model::state::State;
use ledger::rules::alert::{FiringChange, FirstLookStatus};
use services::AlertService;
use views::chip::quote_item;

const MAX_REASON_CHARS: usize = 500;
/// Enough to recognize a claim.
const MAX_CLAIM_CHARS: usize = 160;

impl Poster {
    /// `None` if there is nothing to say any more, or the incident is private.
    pub(super) async fn format_message(&self, change: &Change, timing: Timing) -> Option<String> {
        let (mut news, mut reason) = describe(&change.event)?;
        let slug = wait_for_store(|| self.find_slug(&change.ledger)).await?;
        let state = wait_for_store(|| self.engine.incidents.state(&change.ledger)).await?;
        if state.is_private() {
            return None;
        }
        if let Event::Retraction(RetractionEvent::Retracted { claim, .. }) = &change.event
            && let Some(text) = quote_item(&state, *claim, |text| quote(text, MAX_CLAIM_CHARS))
        {
            news = format!("{news}: \"{text}\"");
        }
        if let Event::Hypothesis(HypothesisEvent::Concluded { hypothesis: id }) = &change.event {
            news = format!("{news}: {}", quote(&state.hypotheses.get(id)?.text, usize::MAX));
        }
        if let Event::Incident(IncidentEvent::Closed { .. }) = change.event
            && let Some(url) = self.find_merge_url(&state).await
        {
            (news, reason) = (format!("merged into {url}"), "");
        }
        if recovery::concerns_alert(&change.event) {
            let LastChange { change: last, flapping } = recovery::find_last_change(&state)
                .filter(|last| last.change.known.seq == change.seq)?;
            news = match flapping.filter(|_| timing == Timing::AtOnce) {
                Some(flapping) => flapping.describe(last.at),
                None if last.is_firing => recovery::describe_change(&state, &last),
                None => self.describe_resolution(&change.ledger, &last).await?,
            };
        }
        if let Some(action) = recovery::find_verdict(&change.event) {
            news = recovery::describe_verdict(&state, action)?;
        }
        if let Some(status) = FirstLookStatus::find_end(&change.event) {
            // Post nothing if the chat already knows that the incident closed or that the source
            // fails. Also skip a rescan, because the person who asked for it is looking at the
            // result.
            if matches!(status, FirstLookStatus::Closed | FirstLookStatus::LeftOut)
                || state.alert()?.is_rescanned
            {
                return None;
            }
            let session = command_line_session();
            let alert = self.engine.alerts.report_alert(&session, &slug, &state).await.ok()??.view;
            if !alert.leads.is_empty() || !alert.order.is_empty() {
                "first look, with leads to check".clone_into(&mut news);
            }
            let mut leads = alert.order;
            if leads.is_empty() {
                leads.push(alert.headline);
                leads.extend(alert.leads.iter().map(|lead| format!("• {lead}")));
            } else {
                leads.push("Leads to check, not causes.".to_owned());
            }
            let history = state.describe_background();
            let lines = [news].into_iter().chain(alert.onset).chain(history).chain(leads);
            let until = alert.scanned_until.map(|at| format!("As of {} UTC.", at.clock()));
            let lines: Vec<_> =
                lines.chain(until).chain(alert.skipped).filter(|line| !line.is_empty()).collect();
            news = lines.join("\n");
        }
        let may_be_redacted =
            state.redactions.iter().any(|redaction| redaction.stamp.seq > change.seq);
        let reason = if may_be_redacted { "" } else { reason };
        self.frame(&slug, &state, &format!("{news}\n{}", quote(reason, MAX_REASON_CHARS)))
    }

    /// `None` if the correction no longer holds, or the incident is private.
    pub(super) async fn format_correction(
        &self,
        ledger: &LedgerId,
        correction: Correction,
    ) -> Option<String> {
        let slug = wait_for_store(|| self.find_slug(ledger)).await?;
        let state = wait_for_store(|| self.engine.incidents.state(ledger)).await?;
        if state.is_private() || Correction::find(&state) != Some(correction) {
            return None;
        }
        self.frame(&slug, &state, &correction.describe(&state.list_lanes())?)
    }

    /// `None` if a rule is open again, or the incident is private.
    pub(super) async fn format_clearing(&self, ledger: &LedgerId) -> Option<String> {
        let slug = wait_for_store(|| self.find_slug(ledger)).await?;
        let state = wait_for_store(|| self.engine.incidents.state(ledger)).await?;
        let news = correction::describe_clearing(&state).filter(|_| !state.is_private())?;
        self.frame(&slug, &state, &news)
    }

    /// Reads the rules first, because alerts also resolve when their metric has not recovered.
    async fn describe_resolution(&self, ledger: &LedgerId, last: &FiringChange) -> Option<String> {
        let doubt =
            wait_for_store(|| self.engine.follower.doubt_resolution(ledger, last.at)).await?;
        let state = wait_for_store(|| self.engine.incidents.state(ledger)).await?;
        Some(match (state.list_lanes().find_unconfirmed(), doubt) {
            (Some(unconfirmed), _) => correction::describe_unconfirmed(unconfirmed),
            (None, Some(doubt)) => {
                format!("its alerts were last reported at {} UTC, but {doubt}", last.at.clock())
            }
            (None, None) => recovery::describe_change(&state, last),
        })
    }

    /// Puts a link to the incident before the news.
    fn frame(&self, slug: &Slug, state: &State, news: &str) -> Option<String> {
        let url = format!("{}/i/{slug}", self.engine.public_url);
        Some(write_message(&url, &state.incident.as_ref()?.title, news))
    }

    /// The address of the incident that this one was merged into, unless that is private.
    async fn find_merge_url(&self, state: &State) -> Option<String> {
        let target = state.transfers().find_merge()?.clone();
        let slug = self.find_slug(&target).await.ok()?;
        let is_private = self.engine.incidents.state(&target).await.ok()?.is_private();
        (!is_private).then(|| format!("{}/i/{slug}", self.engine.public_url))
    }
}

pub(super) fn may_be_news(event: &Event) -> bool {
    describe(event).is_some() || correction::concerns_reading(event)
}

/// Returns the news and the reason given for it, if the event is worth a notification.
fn describe(event: &Event) -> Option<(String, &str)> {
    Some(match event {
        Event::Incident(IncidentEvent::Opened { severity, .. }) => {
            (format!("opened as SEV{severity}"), "")
        }
        Event::Incident(IncidentEvent::StateChanged { state, why }) => {
            let status = match state {
                IncidentState::Investigating => "investigating",
                IncidentState::Mitigated => "mitigated",
                IncidentState::Resolved => "resolved",
            };
            (format!("status changed to {status}"), why)
        }
        Event::Incident(IncidentEvent::SeverityChanged { severity, why }) => {
            (format!("severity changed to SEV{severity}"), why)
        }
        Event::Incident(IncidentEvent::Closed { why }) => ("closed".to_owned(), why),
        Event::Incident(IncidentEvent::Reopened { why }) => ("reopened".to_owned(), why),
        Event::Retraction(RetractionEvent::Retracted { claim, why, .. }) => {
            (format!("{claim} was retracted"), why)
        }
        Event::Hypothesis(HypothesisEvent::Concluded { .. }) => ("root cause".to_owned(), ""),
        _ if FirstLookStatus::find_end(event).is_some() => ("first look ended".to_owned(), ""),
        // The text for these events is built later, from the incident's state.
        _ if recovery::concerns_alert(event) || recovery::find_verdict(event).is_some() => {
            (String::new(), "")
        }
        _ => return None,
    })
}
