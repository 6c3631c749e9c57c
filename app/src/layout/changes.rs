//! Lists what changed between two times.

use crate::features::hypotheses::details::render_state_badge;
use crate::live::Live;
use crate::ui::chip::{Chip, named_item};
use crate::ui::list::CollectView;
use crate::ui::prose::InlineProse;
use crate::ui::reactive::effect;
use crate::ui::time::{short_time, use_time_context, use_wall_clock};
use evidence::time::{Micros, TimeFieldError};
use ledger::id::ActorId;
use leptos::prelude::*;
use views::changes::{ChangeRow, Changes, StateChange};
use views::chip::Chips;

/// Starts from the displayed time, or else from an hour ago.
#[component]
pub fn ChangeList(live: Live, me: ActorId) -> impl IntoView {
    effect(move |_| live.look_back());
    let (clock, times) = (use_wall_clock(), use_time_context());
    let from = RwSignal::new(live.past.at.get_untracked().map_or("now-1h".into(), Micros::rfc3339));
    let to = RwSignal::new(String::new());
    let compare = move || -> Result<Option<Changes>, TimeFieldError> {
        let times = times(clock.get_untracked());
        let end = times.parse_optional("to", &to.get())?;
        Ok(live.changes(times.parse("from", &from.get())?, end, &me))
    };
    let list = move || match compare() {
        Ok(Some(changes)) => render_changes(changes),
        Ok(None) => {
            view! { <div class="card-body"><super::history::LogProgress live/></div> }.into_any()
        }
        Err(error) => {
            view! { <p class="form-error" role="alert">{error.to_string()}</p> }.into_any()
        }
    };
    let field = |label: &'static str, text: RwSignal<String>| {
        let update = move |event| text.set(event_target_value(&event));
        view! {
            <label class="field">
                <b>{label}</b>
                <input class="input" placeholder="now" value=text.get_untracked() on:change=update/>
            </label>
        }
    };
    view! {
        <div class="card-body columns">{field("From (UTC)", from)} {field("To (UTC)", to)}</div>
        <div data-now="">{list}</div>
    }
}

fn render_changes(changes: Changes) -> AnyView {
    let Changes { moved, rows, left_out, quiet, chips, .. } = changes;
    let chips = Signal::stored(chips);
    let footer = match left_out + quiet {
        0 if moved.is_empty() && rows.is_empty() => Some("Nothing changed.".to_owned()),
        0 => None,
        hidden => Some(format!("Older or minor events not shown: {hidden}")),
    };
    view! {
        <ol>
            {moved.into_iter().map(|change| render_state_change(change, chips)).collect_view()}
            {rows.into_iter().map(|row| render_row(row, chips)).collect_view()}
        </ol>
        {footer.map(|text| view! { <p class="card-footer meta">{text}</p> })}
    }
    .into_any()
}

fn render_state_change(change: StateChange, chips: Signal<Chips>) -> impl IntoView {
    let before = change.before.map(|before| (render_state_badge(before), " → "));
    view! {
        <li class="row">
            <div class="grow">{named_item(change.id, chips)}</div>
            {before} {render_state_badge(change.after)}
        </li>
    }
}

fn render_row(row: ChangeRow, chips: Signal<Chips>) -> impl IntoView {
    view! {
        <li class="row multiline">
            <div class="grow">
                <p class="meta">{short_time(row.at)} {format!(" · {} · {}", row.by.name, row.did)}</p>
                <InlineProse text=row.text chips/> " " {row.id.map(|id| view! { <Chip id chips/> })}
            </div>
        </li>
    }
}
