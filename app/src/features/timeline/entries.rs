//! Moments of the world: the latest, and a form to add one.

use crate::api::write::AddMoment;
use crate::features::timeline::forms::known_to;
use crate::layout::frame::PageContext;
use crate::live::Live;
use crate::ui::chip::Chip;
use crate::ui::field::stream_options;
use crate::ui::form::{CommandForm, times_carried_out};
use crate::ui::prose::InlineProse;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use crate::ui::time::{own_zone, use_wall_clock};
use evidence::time::Micros;
use ledger::command::CommandResult;
use ledger::event::{Milestone, MomentKind, Precision};
use ledger::id::StreamKey;
use ledger::view::chip::Chips;
use ledger::view::moment::MomentView;
use leptos::either::Either;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{HtmlDialogElement, KeyboardEvent};

/// The latest moments.
#[component]
pub fn Moments(
    /// The page.
    page: PageContext,
    /// The latest, newest first.
    moments: Memo<Vec<MomentView>>,
    /// What their texts cite.
    chips: Signal<Chips>,
    /// Whether the one who looks may add one.
    writes: Memo<bool>,
) -> impl IntoView {
    view! {
        <section aria-labelledby="h-moments">
            <h2 class="colhead" id="h-moments">
                <span>"Moments"</span>
                <span class="meta">"what happened in the world, UTC"</span>
            </h2>
            <ul class="retr">
                {move || moments.get().into_iter().map(|moment| view! { <Row moment chips/> }).collect_view()}
            </ul>
            {move || {
                moments
                    .with(Vec::is_empty)
                    .then(|| view! { <p class="quiet">"No moments yet. Add when it began, when it was noticed and what was changed."</p> })
            }}
            <Show when=move || writes.get()>
                <Add page/>
            </Show>
        </section>
    }
}

#[component]
fn Row(moment: MomentView, chips: Signal<Chips>) -> impl IntoView {
    let uncited = moment.uncited.then(|| view! { " " <span class="quiet">"uncited"</span> });
    let evidence = moment
        .evidence
        .into_iter()
        .map(|line| view! { " " <Chip id=line.id line=line.line chips/> });
    view! {
        <li>
            <Chip id=moment.id chips/>
            <span>
                {if moment.fallen.is_some() {
                    Either::Left(view! { <s><InlineProse text=moment.text chips/></s> <span class="vh">" retracted"</span> })
                } else {
                    Either::Right(view! { <InlineProse text=moment.text chips/> })
                }}
                {evidence.collect_view()}
                {uncited}
                <span class="k">
                    <time datetime=moment.occurred.at.rfc3339()>{moment.occurred.short()}</time>
                    {moment.stream.map(|stream| format!(", {}", stream.name))}
                    {moment.marked.map(|_| view! { <span class="st st-warn">" cites a fallen claim"</span> })}
                </span>
            </span>
            <span></span>
        </li>
    }
}

/// By which clock a time is read.
fn when_label() -> String {
    own_zone().map_or_else(
        || "When, UTC".to_owned(),
        |zone| format!("When, UTC; or 15:18 local, by {zone}"),
    )
}

/// Says what a moment is: some have a lane of their own.
pub fn kind_field() -> impl IntoView {
    kind_choice(MomentKind::default())
}

/// The same for one that is something already.
pub fn kind_choice(known: MomentKind) -> impl IntoView {
    let options = MomentKind::ALL.map(|(kind, words)| view! { <option value=kind.as_str() selected=kind == known>{words}</option> });
    view! { <label>"What it is" <select name="kind">{options}</select></label> }
}

/// Adds one moment.
#[component]
pub fn Add(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let add = Sending::to::<AddMoment>();
    view! {
        <details class="edit" data-key="t">
            <summary>"Add a moment " <kbd>"t"</kbd></summary>
            <AddForm page add cited=None/>
        </details>
    }
}

/// The same over a page that has no such form: the key `t` opens it, and Escape leads back to where one was. Nothing is added to the past.
#[component]
pub fn AddOver(
    /// The page.
    page: PageContext,
    /// The evidence that is looked at.
    cited: Option<String>,
) -> impl IntoView {
    let past = use_context::<Live>().unwrap_or_default().past;
    let reads_only =
        Desk::new(page, StreamKey(String::new()), Signal::stored(Chips::new())).reads_only;
    let add = Sending::to::<AddMoment>();
    // Made when it is first wanted, and kept with what is chosen in it.
    let wanted = RwSignal::new(false);
    let dialog = NodeRef::<html::Dialog>::new();
    let cited = StoredValue::new(cited);
    let show = move |_| {
        // Why the last one was refused is no longer said.
        add.value.set(None);
        wanted.set(true);
        open_dialog(dialog.get_untracked());
    };
    let key = move || (!past.is_on() && !reads_only.get()).then_some("t");
    view! {
        <span class="vh" data-key=key aria-hidden="true" on:click=show></span>
        <Show when=move || wanted.get()>
            <AddDialog page add cited=cited.get_value() dialog/>
        </Show>
    }
}

fn open_dialog(dialog: Option<HtmlDialogElement>) {
    if let Some(dialog) = dialog {
        // Only a dialog that is open already would refuse.
        let _ = dialog.show_modal();
    }
}

#[component]
fn AddDialog(
    page: PageContext,
    add: Sending<CommandResult>,
    cited: Option<String>,
    dialog: NodeRef<html::Dialog>,
) -> impl IntoView {
    let close = move || {
        if let Some(dialog) = dialog.get_untracked() {
            dialog.close();
        }
    };
    // Single keys would lead away from what is being written.
    let keep = move |event: KeyboardEvent| {
        if !event.ctrl_key() && !event.meta_key() {
            event.stop_propagation();
        }
    };
    let view = view! {
        <dialog class="dlg" node_ref=dialog aria-labelledby="h-add-moment" on:keydown=keep>
            <h3 id="h-add-moment">"Add a moment"</h3>
            <AddForm page add cited/>
            <p class="tools"><button type="button" on:click=move |_| close()>"Close"</button></p>
        </dialog>
    };
    // Made after the form, which puts back a draft before it gets the focus.
    Effect::new(move |_| open_dialog(dialog.get()));
    let done = times_carried_out(add);
    Effect::new(move |_| {
        if done.get() > 0 {
            close();
        }
    });
    // Whoever closed it before the answer came would take a refused moment for added.
    Effect::new(move |_| {
        if add.value.with(|came| matches!(came, Some(Err(_)))) {
            open_dialog(dialog.get_untracked());
        }
    });
    view
}

#[component]
fn AddForm(page: PageContext, add: Sending<CommandResult>, cited: Option<String>) -> impl IntoView {
    let options = stream_options(page.streams);
    let milestones = Milestone::ALL
        .map(|milestone| view! { <option value=milestone.as_str()>{milestone.as_str()}</option> });
    let clock = use_wall_clock();
    let (text, at) = (NodeRef::<html::Input>::new(), NodeRef::<html::Input>::new());
    // The time at which one comes to write, not the one at which the text is finished.
    let stamp = move || {
        let (Some(text), Some(at)) = (text.get_untracked(), at.get_untracked()) else { return };
        let was_stamped = at.get_attribute("data-stamped") == Some(at.value());
        if at.value().is_empty() || (was_stamped && text.value().is_empty()) {
            let now = Micros::from_secs(clock.get_untracked().secs()).rfc3339();
            at.set_value(&now);
            // Tells it from a time that was typed, which is kept as a draft.
            let _ = at.set_attribute("data-stamped", &now);
        }
    };
    let form = view! {
        <CommandForm action=add name="moment">
            <label>"What happened" <input id="moment-text" type="text" name="text" required node_ref=text on:focus=move |_| stamp()/></label>
            <label>{when_label()} <input type="text" name="at" node_ref=at placeholder="13:18, 10 Sep 13:18 or now-5m; empty: now"/></label>
            <label>"Until" <input type="text" name="until" placeholder="empty: a point; open: not ended yet"/></label>
            {known_to(Precision::Minute)}
            <label>
                "Stream" <select name="stream">
                    <option value="">"none"</option>
                    {options}
                </select>
            </label>
            <label>"Evidence" <input type="text" name="evidence" placeholder="E-17, E-28:4" value=cited/></label>
            {kind_field()}
            <label>
                "Milestone" <select name="milestone">
                    <option value="">"none"</option>
                    {milestones}
                </select>
            </label>
            <div class="tools">
                <button type="submit" class="primary">
                    "Add the moment"
                </button>
            </div>
        </CommandForm>
    };
    // An address that names a field opens the fold before this code runs. Made after the form, which puts back a draft first.
    Effect::new(move |_| {
        if at.get().is_some_and(|at| at.closest("details[open]").is_ok_and(|fold| fold.is_some())) {
            stamp();
        }
    });
    form
}
