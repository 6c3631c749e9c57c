//! The progress of a queued or running query.

use crate::api::write::CancelQuery;
use crate::format::countdown;
use crate::ui::count::ordinal;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::reactive::Show;
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use crate::ui::time::use_clock;
use evidence::time::Micros;
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use service_types::records::QueuedQuery;

#[component]
pub fn Pending(
    evidence: EvidenceId,
    source: String,
    since: Micros,
    #[prop(into)] may_cancel: Signal<bool>,
) -> impl IntoView {
    let (context, slug) = (expect_context::<StreamContext>(), expect_context::<Slug>());
    let clock = use_clock();
    let cancel = Submission::to::<CancelQuery>();
    let elapsed = move || countdown(clock.get().0.saturating_sub(since.0));
    let progress = move || {
        let source = context.describe_source(&source);
        let queue = source.as_ref().map(|source| source.queue.as_slice()).unwrap_or_default();
        let progress = describe_progress(queue, &slug, evidence);
        match source.and_then(|source| source.activity) {
            Some(activity) => format!("{progress}. {activity}"),
            None => progress,
        }
    };
    view! {
        <div class="cluster">
            {icon(Icon::Clock)} <b>{progress}</b> <span class="meta grow">{elapsed}</span>
            <Show when=move || may_cancel.get()>
                <CommandForm action=cancel name=format!("cancel-{evidence}")>
                    {hidden("evidence", evidence)} <button class="button">"Cancel query"</button>
                </CommandForm>
            </Show>
        </div>
    }
}

fn describe_progress(queue: &[QueuedQuery], slug: &Slug, evidence: EvidenceId) -> String {
    let waiting = queue.iter().filter(|query| query.place > 0).count();
    match queue.iter().find(|query| query.slug == *slug && query.evidence == evidence) {
        None => "Queued".to_owned(),
        Some(query) if query.unsaved => "The server can't save the result yet. Retrying".to_owned(),
        Some(query) if query.place == 0 => "Running".to_owned(),
        Some(query) => format!("Waiting, {} of {waiting}", ordinal(query.place)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::id::StreamKey;

    #[test]
    fn progress_follows_the_position_in_the_queue() {
        let queue = [(1, 0, true), (2, 0, false), (3, 1, false), (4, 2, false)].map(
            |(id, place, unsaved)| QueuedQuery {
                slug: "outage".into(),
                evidence: EvidenceId(id),
                stream: StreamKey("metrics".into()),
                since: Micros(0),
                place,
                unsaved,
            },
        );
        let describe = |slug: &str, id| describe_progress(&queue, &slug.into(), EvidenceId(id));
        assert!(describe("outage", 1).contains("can't save"));
        assert_eq!(describe("outage", 2), "Running");
        assert_eq!(describe("outage", 4), "Waiting, 2nd of 2");
        assert_eq!(describe("another-incident", 2), "Queued");
    }
}
