//! Decides whether a query is run for the question that opened the form.
//!
//! The first query is. A later one is only if it contains the one before it, or replaces one that
//! failed or found no data. For example, after `errors_total`, the query `rate(errors_total[1m])` is
//! still for the question, and `up` is not. A checkbox shows the decision and overrides it.

use crate::live::Live;
use crate::ui::chip::id_chip;
use crate::ui::stream_context::StreamContext;
use evidence::reading::Outcome;
use ledger::id::{EvidenceId, QuestionId};
use leptos::prelude::*;

/// The queries that are for the question.
#[derive(Clone, PartialEq, Eq)]
enum Applicability {
    NextQuery,
    /// Those that go on from this run.
    After {
        text: String,
        evidence: EvidenceId,
    },
    Nothing,
}

#[derive(Clone, Copy)]
pub(crate) struct Purpose {
    /// The question that the form shows.
    pub offered: Signal<Option<QuestionId>>,
    applicability: RwSignal<Applicability>,
    live: Live,
}

impl Purpose {
    pub(crate) fn new(offered: Signal<Option<QuestionId>>) -> Self {
        let live = use_context::<Live>().unwrap_or_default();
        Self { offered, applicability: RwSignal::new(Applicability::NextQuery), live }
    }

    /// Makes the next query one for the question, whatever it is.
    pub(crate) fn restart(self) {
        self.applicability.set(Applicability::NextQuery);
    }

    /// The question, until the user has turned to something else.
    pub(crate) fn current(self) -> Option<QuestionId> {
        if *self.applicability.read() == Applicability::Nothing { None } else { self.offered.get() }
    }

    /// The question that a query with this text would be run for.
    pub(crate) fn find_question(self, query: &str) -> Option<QuestionId> {
        let question = self.offered.get()?;
        let is_in_applicability = match self.applicability.get() {
            Applicability::NextQuery => true,
            Applicability::After { text, evidence } => {
                extends(query, &text) || self.was_in_vain(evidence)
            }
            Applicability::Nothing => false,
        };
        is_in_applicability.then_some(question)
    }

    /// Call it once the server has queued a query.
    pub(crate) fn note_run(self, text: String, evidence: EvidenceId) {
        let is_for_question = untrack(|| self.find_question(&text)).is_some();
        let applicability = if is_for_question {
            Applicability::After { text, evidence }
        } else {
            Applicability::Nothing
        };
        self.applicability.set(applicability);
    }

    fn was_in_vain(self, evidence: EvidenceId) -> bool {
        self.live.with_displayed(|incident| {
            let record = incident.and_then(|incident| incident.state.evidence.get(&evidence));
            let summary = record.and_then(|record| record.summary());
            summary
                .is_some_and(|summary| !matches!(summary.outcome, Outcome::Value | Outcome::Zero))
        })
    }

    /// The checkbox, which is also the form's field `question`.
    pub(crate) fn render(self, text: impl Into<Signal<String>>) -> AnyView {
        self.render_checkbox(text.into())
    }

    fn render_checkbox(self, text: Signal<String>) -> AnyView {
        let chips = expect_context::<StreamContext>().chips;
        let is_checked = move || self.find_question(&text.get()).is_some();
        let choose = move |event| {
            let is_chosen = event_target_checked(&event);
            self.applicability.set(if is_chosen {
                Applicability::NextQuery
            } else {
                Applicability::Nothing
            });
        };
        let render = move |id: QuestionId| {
            let question = move || Some(chips.read().get(&id.into())?.text.clone());
            view! {
                <div class="query-purpose">
                    <label class="choice">
                        <input
                            type="checkbox"
                            name="question"
                            value=id.to_string()
                            checked=untrack(is_checked)
                            prop:checked=is_checked
                            on:change=choose
                        />
                        <span><b>"Run for the question: "</b> {question}</span>
                    </label>
                    {id_chip(id)}
                </div>
            }
        };
        (move || self.offered.get().map(render)).into_any()
    }
}

/// Whether `query` contains `earlier`, and not just as a part of a longer name.
fn extends(query: &str, earlier: &str) -> bool {
    let earlier = earlier.trim();
    let is_in_name = |letter: char| letter.is_alphanumeric() || letter == '_';
    earlier.is_empty()
        || query.match_indices(earlier).any(|(start, _)| {
            let before = query.get(..start).unwrap_or_default();
            let after = query.get(start + earlier.len()..).unwrap_or_default();
            !before.ends_with(is_in_name) && !after.starts_with(is_in_name)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_extends_one_that_it_contains_as_whole_words() {
        for (query, earlier, expected) in [
            ("rate(errors_total[1m])", "errors_total", true),
            ("service: cart and level: error", "service: cart ", true),
            ("level: error", "", true),
            ("kafka_consumergroup_lag", "up", false),
            ("up", "errors_total", false),
        ] {
            assert_eq!(extends(query, earlier), expected, "{query}");
        }
    }
}
