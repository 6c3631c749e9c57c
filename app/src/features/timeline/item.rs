//! The page and drawer of a timeline entry.

use super::category::{render_category, render_milestones};
use super::rows::edit_items;
use crate::api::document::Pin;
use crate::api::hypotheses::AnnotateItem;
use crate::live::live_view;
use crate::ui::chip::worded_chip;
use crate::ui::external_link::external_link;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::item::details::{render_cited_by, render_evidence_list, stream_link};
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::status::{Tone, notice};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use crate::ui::time::short_time;
use ledger::id::{AnyId, TimelineEntryId};
use leptos::prelude::*;
use server_fn::ServerFn;
use views::chip::Chips;
use views::parts::Attribution;
use views::timeline_entry::{TimelineEntryPage, TimelineEntryView};
use views::timeline_items::{Category, Kind};

pub fn entry_page(page: TimelineEntryPage, context: StreamContext) -> AnyView {
    let chips = context.chips;
    let versions = render_versions(&page, chips);
    let entry = page.moment;
    let (id, kind) = (entry.id, Kind::from(entry.kind));
    let category =
        live_view(kind.into(), move |live| Some(Category::of(&live.state, id.into(), kind)));
    let menu = (!context.reads_only.get() && entry.fallen.is_none()).then(|| render_menu(&entry));
    let properties = render_properties(&entry);
    // This "original" is the item that the entry duplicates. "Open original" is unrelated: it links
    // to the entry's external source.
    let merged_into = live_view(None, move |live| Some(live.state.find_original(id)));
    let merged = move || Some(render_merged(id, merged_into.get()?, !context.reads_only.get()));
    view! {
        <div class="cluster">
            {move || render_category(category.get())} {render_milestones(&entry.milestones)}
            <span class="grow"></span> {menu}
        </div>
        <div class="claim"><Prose text=entry.text chips/></div>
        {merged}
        {entry.fallen.map(|retraction| render_retraction(retraction, chips))}
        {entry.marked.map(|warning| render_retraction_warning(id, warning, chips))}
        {properties}
        {(!entry.evidence.is_empty()).then(|| render_evidence_list(id, entry.evidence, chips))}
        {versions}
        {render_cited_by(page.cited_by, chips)}
    }
    .into_any()
}

fn render_merged(id: TimelineEntryId, merged_into: AnyId, can_write: bool) -> AnyView {
    let undo = can_write.then(|| {
        // The form sends no `value`, which clears the attribute and so undoes the merge.
        let action = Submission::to::<AnnotateItem>();
        view! {
            <CommandForm action name=format!("unmerge-{id}")>
                {hidden("item", id)} {hidden("attribute", "merged_into")}
                <button class="button">"Show on the timeline again"</button>
            </CommandForm>
        }
    });
    let original =
        if merged_into.is_shown() { merged_into.to_string() } else { "another entry".to_owned() };
    (notice(Tone::Info, ("Merged into ", worded_chip(merged_into, original))), undo).into_any()
}

pub(crate) fn render_menu(entry: &TimelineEntryView) -> AnyView {
    let (text, pinned) = if entry.pinned {
        ("Remove from post-mortem", "false")
    } else {
        ("Include in post-mortem", "true")
    };
    let mut items = vec![MenuItem::command(
        text,
        Pin::url(),
        &[("id", &entry.id.to_string()), ("pinned", pinned)],
    )];
    items.extend(edit_items(entry.id, Kind::from(entry.kind).into(), &entry.milestones));
    menu("Actions for this entry", items)
}

fn render_properties(entry: &TimelineEntryView) -> AnyView {
    let origin = &entry.told;
    let text = |value: &str| (!value.is_empty()).then(|| value.to_owned().into_any());
    let render_attribution = |attribution: &Attribution| {
        view! { {attribution.by.name.clone()} " · " {short_time(attribution.at)} }.into_any()
    };
    let link = (!origin.link.is_empty())
        .then(|| external_link(origin.link.clone(), "Open original".to_owned()));
    let rows = [
        ("Time (UTC)", text(&entry.occurred.full())),
        ("Stream", entry.stream.as_ref().map(|stream| stream_link(stream).into_any())),
        ("Recorded", Some(render_attribution(&entry.recorded))),
        ("Edited", entry.corrected.as_ref().map(render_attribution)),
        ("Author", text(&origin.who)),
        ("Source", link),
        ("Source edited", origin.edited.map(short_time)),
        ("Source zone", text(&origin.zone)),
        ("Series", text(&origin.series)),
        ("Evidence", entry.uncited.then(|| "None".into_any())),
    ];
    let rows =
        rows.map(|(name, value)| value.map(|value| view! { <dt>{name}</dt> <dd>{value}</dd> }));
    view! { <dl class="properties">{rows}</dl> }.into_any()
}

/// The versions that edits replaced.
pub fn render_versions(page: &TimelineEntryPage, chips: Signal<Chips>) -> Option<AnyView> {
    let rows = page.earlier.iter().cloned().map(|(version, occurred, text)| {
        view! {
            <p>
                <s>{occurred.short()} ": " <InlineProse text chips/></s>
                <span class="meta">" " {version.by.name} " · " {short_time(version.at)}</span>
            </p>
        }
    });
    (!page.earlier.is_empty()).then(|| {
        view! { <section class="stack tight"><h3>"Earlier versions"</h3> {rows.collect_view()}</section> }.into_any()
    })
}
