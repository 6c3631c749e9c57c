//! Records the map's result as a finding, which can then be pinned to the post-mortem.

use crate::api::write::RecordFinding;
use crate::features::items::annotations::PinForm;
use crate::live::Live;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::records::QueueMapPage;
use evidence::kafka::{Conclusion, QueueMap};
use leptos::prelude::*;

/// Prefilled with the conclusion and its measurements. `None` for readers, and when there is no result to record.
pub(super) fn finding_form(page: &QueueMapPage, map: &QueueMap, desk: Desk) -> Option<AnyView> {
    let has_result =
        !matches!(map.conclusion, Conclusion::NoBaseline | Conclusion::NotEnoughData { .. });
    let stream = page.stream.clone().filter(|_| has_result && !desk.reads_only.get_untracked())?;
    let evidence = page.cites.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    let text = format!("{} {}", map.headline(), map.advice);
    // Drafts are kept by form name, and must not carry over to another reading or broker.
    let name = format!(
        "map-{}-{}",
        page.ask.of,
        page.brokers.iter().position(|broker| *broker == map.broker)?
    );
    let record = Sending::to::<RecordFinding>();
    let live = use_context::<Live>().unwrap_or_default();
    let recorded = Memo::new(move |_| {
        record.made().map(|id| {
            (id, live.shown(|room| room.is_some_and(|room| room.state.pinned.contains(&id))))
        })
    });
    let form = view! {
        <CommandForm action=record name=name answers_here=true>
            <input type="hidden" name="stream" value=stream.0/>
            <input type="hidden" name="evidence" value=evidence/>
            <div class="fact">
                <input type="text" name="text" value=text required autocomplete="off" data-key="f" aria-label="Finding"/>
                <button type="submit">"Record finding"</button>
            </div>
            <p class="meta saved" role="status">{move || record.made().map(|id| format!("Recorded as {id}."))}</p>
        </CommandForm>
        {move || recorded.get().map(|(id, pinned)| view! { <PinForm id pinned/> })}
    };
    Some(form.into_any())
}
