//! The list of entries, grouped by day.

use super::category::{render_category, render_milestones, type_choices};
use super::strip::format_time;
use crate::api::document::Pin;
use crate::api::hypotheses::AnnotateItem;
use crate::api::timeline::{NameMilestone, SaveEntry};
use crate::ui::chip::{chip_list, id_chip};
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::prose::InlineProse;
use crate::ui::refocus::refocus_after_render;
use crate::ui::status::{Tone, empty_state, status};
use crate::ui::submission::Submission;
use crate::ui::time::format_local;
use evidence::time::Zone;
use ledger::id::{AnyId, Slug, TimelineEntryId};
use ledger::model::event::{EntryType, Milestone, Precision};
use ledger::text::citations;
use leptos::prelude::*;
use server_fn::ServerFn;
use views::chip::{Chips, ItemStatus};
use views::timeline_items::{Axis, Category, Revision};
use views::timeline_list::EntryRow;

const PIN_FORM: &str = "pin";
const UNPIN_FORM: &str = "unpin";

#[component]
pub(super) fn QuickEntry() -> impl IntoView {
    let types = type_choices()
        .into_iter()
        .map(|(value, text)| view! { <option value=value>{text}</option> });
    view! {
        <CommandForm action={Submission::to::<SaveEntry>()} name="quick-entry" class="card-body">
            <div class="cluster">
                <input class="input" name="at" aria-label="Time (UTC)" placeholder="Now" size="10"/>
                <input
                    class="input grow"
                    name="text"
                    aria-label="Timeline entry"
                    placeholder="What happened?"
                    autocomplete="off"
                    required
                />
                <select class="input" name="entry_type" aria-label="Type">
                    {types.collect_view()}
                </select>
                <button type="submit" class="button primary">"Add entry"</button>
            </div>
        </CommandForm>
    }
}

pub(crate) fn render_entries(
    entries: &[EntryRow],
    axis: Axis,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    if entries.is_empty() {
        return empty_state(Icon::Clock, "No entries in this range", "Zoom out to see more.", None);
    }
    refocus_after_render();
    let day_of = |entry: &EntryRow| entry.time(axis).at.day();
    let days = entries.chunk_by(|a, b| day_of(a) == day_of(b)).map(|day| {
        let rows = day.iter().map(|entry| render_entry(entry, axis, chips, can_write));
        view! { <h2 class="group-header">{day.first().map(day_of)}</h2> <ul>{rows.collect_view()}</ul> }
    });
    days.collect_view().into_any()
}

fn render_entry(entry: &EntryRow, axis: Axis, chips: Signal<Chips>, can_write: bool) -> AnyView {
    let time = entry.time(axis);
    let is_exact = matches!(time.precision, Precision::Second | Precision::Minute);
    let local = format_local(time.at, Zone::short).filter(|_| is_exact);
    let is_current = !entry.retracted && entry.revision != Revision::Before;
    let editable = match entry.id {
        Some(AnyId::MomentId(id)) if can_write && is_current => Some(id),
        _ => None,
    };
    let inline = citations(&entry.text.0);
    let evidence = entry.evidence.iter().filter(|id| inline.iter().all(|(cited, _)| cited != *id));
    let id = entry.id.filter(|_| is_current);
    let flag = move || {
        (chips.read().get(&id?)?.standing == ItemStatus::CitesFallen)
            .then(|| status(Tone::Warning, Icon::Warn, "Depends on a retracted claim"))
    };
    let text = entry.text.clone();
    let text = view! { <InlineProse text chips/> }.into_any();
    view! {
        <li class="row entry">
            <time datetime=time.at.rfc3339() title=time.full()>
                {format_time(time)} {local.map(|local| view! { <small>{local}</small> })}
            </time>
            {render_category(entry.category)}
            <p class="grow">
                {(!entry.author.is_empty()).then(|| format!("{}: ", entry.author))}
                {if is_current { text } else { view! { <s>{text}</s> }.into_any() }} " "
                {chip_list(evidence.copied(), chips)} {flag}
                {render_milestones(&entry.milestones)}
                {describe_origin(entry, axis).map(|text| view! { <span class="meta">{text}</span> })}
            </p>
            <div class="entry-controls">
                {entry.id.map(id_chip)}
                {editable.map(|id| render_pin(id, entry))}
                {render_menu(entry, editable)}
            </div>
        </li>
    }
    .into_any()
}

fn describe_origin(entry: &EntryRow, axis: Axis) -> Option<String> {
    let occurred = (axis == Axis::Recorded && entry.occurred.at != entry.recorded)
        .then(|| format!("occurred {}", entry.occurred.short()));
    let note = match entry.revision {
        _ if entry.id.is_none() => Some("added automatically"),
        _ if entry.retracted => Some("retracted"),
        Revision::Before => Some("edited later"),
        Revision::Anew => Some("edited"),
        Revision::Once => None,
    };
    let parts: Vec<_> = occurred.as_deref().into_iter().chain(note).collect();
    (!parts.is_empty()).then(|| format!(" · {}", parts.join(" · ")))
}

fn render_menu(entry: &EntryRow, editable: Option<TimelineEntryId>) -> AnyView {
    let url =
        format!("/i/{}?at={}", expect_context::<Slug>(), entry.recorded.plus_secs(1).rfc3339());
    let mut items = vec![MenuItem::link("View incident when recorded", url)];
    items.extend(
        editable.into_iter().flat_map(|id| edit_items(id, entry.category, &entry.milestones)),
    );
    menu(&format!("Actions for {}", name_entry(entry)), items)
}

/// Tells the controls of one row from those of the next, for a screen reader.
fn name_entry(entry: &EntryRow) -> String {
    match entry.id.filter(|id| id.is_shown()) {
        Some(id) => id.to_string(),
        None => format!("the entry of {}", entry.occurred.short()),
    }
}

pub(super) fn edit_items(
    id: TimelineEntryId,
    category: Category,
    milestones: &[Milestone],
) -> Vec<MenuItem> {
    let mut items = vec![
        MenuItem::item_dialog("Edit", "edit-entry", id),
        MenuItem::item_dialog("Set as milestone", "milestone", id),
        MenuItem::item_dialog("Merge into another entry", "merge-entry", id),
    ];
    if matches!(category, Category::Typed(EntryType::Change | EntryType::Mitigation)) {
        items.push(MenuItem::item_dialog("Measure effect", "measure-change", id));
    }
    if category == Category::Typed(EntryType::Alert) {
        items.push(MenuItem::item_dialog("Move to its own incident", "move-alert", id));
    }
    for milestone in milestones {
        let text = format!("Clear “{}”", milestone.label());
        // Several entries can be onsets, so that command names its entry.
        items.push(if *milestone == Milestone::Onset {
            let item = id.to_string();
            let fields = [("item", item.as_str()), ("attribute", "further_onset")];
            MenuItem::command(&text, AnnotateItem::url(), &fields)
        } else {
            MenuItem::command(&text, NameMilestone::url(), &[("milestone", milestone.as_str())])
        });
    }
    items.push(MenuItem::item_dialog("Retract…", "retract", id).danger());
    items
}

/// All pin buttons share two forms, because a form per row delays the first paint.
#[component]
pub fn PinForms() -> impl IntoView {
    [(PIN_FORM, true), (UNPIN_FORM, false)].map(|(id, pinned)| {
        view! {
            <CommandForm action={Submission::to::<Pin>()} name=id id answers_here=true>
                {hidden("pinned", pinned)}
            </CommandForm>
        }
    })
}

fn render_pin(id: TimelineEntryId, entry: &EntryRow) -> AnyView {
    let (pinned, name) = (entry.pinned, name_entry(entry));
    view! {
        <button
            type="submit"
            class="icon-button"
            form=if pinned { UNPIN_FORM } else { PIN_FORM }
            id=format!("pin-{id}")
            name="id"
            value=id.to_string()
            title="Include in post-mortem"
            aria-label=format!("Include {name} in post-mortem")
            aria-pressed=pinned.to_string()
        >
            {icon(Icon::Pin)}
        </button>
    }
    .into_any()
}
