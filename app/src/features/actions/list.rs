//! Actions: what may be done to the system, who decided, who did it, and what it did.

use crate::api::actions::{
    ActionDone, ConfirmAction, CorrectAction, DecideAction, ExpectEffect, ProposeAction,
};
use crate::features::actions::effect::{
    another_view, beside_view, contradictions_view, effect_view,
};
use crate::features::findings::retract::marked_view;
use crate::features::hypotheses::predictions::score_words;
use crate::features::items::details::cited_by_view;
use crate::features::query::fields::moment_text;
use crate::ui::chip::Chip;
use crate::ui::field::stream_options_with;
use crate::ui::form::CommandForm;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use evidence::time::Micros;
use ledger::event::Score;
use ledger::id::{ActionId, AnyId, PredictionId, StreamKey};
use ledger::rules::{Verdict, effect_title};
use ledger::text::one_line;
use ledger::view::action::{ActionPage, ActionRow, DoneRow};
use ledger::view::chip::Chips;
use leptos::prelude::*;

/// The most letters of what an action did, where that is a label or a title.
const SHORT: usize = 200;

/// The actions of an incident, what waits for a decision first.
#[component]
pub fn Actions(
    /// The actions.
    rows: Memo<Vec<ActionRow>>,
    /// What their texts cite.
    chips: Signal<Chips>,
    /// Whether the one who looks writes here.
    writes: Signal<bool>,
    /// Whether the one who looks decides.
    decides: Memo<bool>,
    /// The streams whose metric can be watched: address and name.
    streams: Memo<Vec<(StreamKey, String)>>,
    /// What everybody keeps an eye on, if that can measure an action: its stream and its query.
    watch: Memo<Option<(StreamKey, String)>>,
) -> impl IntoView {
    let waiting = move || {
        rows.with(|rows| {
            rows.iter().filter(|row| row.done.is_none() && row.decided.is_none()).count()
        })
    };
    view! {
        <section aria-labelledby="h-actions">
            <h2 class="colhead" id="h-actions">
                <span>"Actions"</span>
                <span class="meta">{move || (waiting() > 0).then(|| format!("{} wait for a decision", waiting()))}</span>
            </h2>
            <ul class="retr">
                <For each=move || rows.get() key=|row| row.id let(row)>
                    {
                        let id = row.id;
                        let row = Memo::new(move |_| rows.with(|rows| rows.iter().find(|row| row.id == id).cloned()));
                        view! { <ActionLine id row chips writes decides/> }
                    }
                </For>
            </ul>
            {move || {
                rows.with(Vec::is_empty)
                    .then(|| view! { <p class="quiet">"Nothing has been done to the system yet. What is done stands here, with what it did."</p> })
            }}
            <Show when=move || writes.get()>
                <div class="folds">
                    <ProposeForm streams watch/>
                    <DoneForm action=None/>
                </div>
            </Show>
        </section>
    }
}

#[component]
fn ActionLine(
    id: ActionId,
    row: Memo<Option<ActionRow>>,
    chips: Signal<Chips>,
    writes: Signal<bool>,
    decides: Memo<bool>,
) -> impl IntoView {
    let undecided = move || {
        row.with(|row| row.as_ref().is_some_and(|row| row.done.is_none() && row.decided.is_none()))
    };
    let undone = move || row.with(|row| row.as_ref().is_some_and(|row| row.done.is_none()));
    view! {
        <li>
            <Chip id chips/>
            <span>
                {move || row.get().map(|row| view! { <InlineProse text=row.text.clone() chips/> <span class="k">{state_view(&row)}</span> })}
                <Show when=move || undecided() && decides.get()>
                    <DecideForm action=id/>
                </Show>
                <Show when=move || undone() && writes.get()>
                    <DoneForm action=Some(id)/>
                </Show>
            </span>
            <span></span>
        </li>
    }
}

/// Where an action stands: colour, and the words that say the same.
fn state_view(row: &ActionRow) -> impl IntoView + use<> {
    let (class, words) = match (row.verdict, &row.decided) {
        (Some(verdict), _) => (verdict_class(verdict), one_line(&row.did, SHORT)),
        (None, None) => ("st st-warn", "waits for a decision".to_owned()),
        (None, Some((_, true, _))) => ("st st-unk", "approved, not done".to_owned()),
        (None, Some((_, false, _))) => ("st st-unk", "declined".to_owned()),
    };
    let done = row.done.as_ref().map(|done| {
        let confirmed = done.confirmed.is_none().then_some(", confirmed: not yet");
        view! { ", done " <TimeOf at=done.at form=Form::Short/> " by " {done.by.clone()} {confirmed} }
    });
    view! { <span class=class>{words}</span> {done} }
}

fn verdict_class(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Improved => "st st-good",
        Verdict::Worse => "st st-stop",
        Verdict::Mixed | Verdict::Incomplete => "st st-warn",
        Verdict::None | Verdict::StatedAfterwards | Verdict::Unmeasured(_) => "st st-unk",
    }
}

/// The permanent page of an action.
pub fn action_page(page: ActionPage, desk: Desk) -> AnyView {
    let chips = desk.chips;
    let row = page.row;
    let id = row.id;
    let writes = !desk.reads_only.get();
    let state = state_view(&row);
    let decided = row.decided.map(|(by, approved, why)| {
        let words = if approved { "Approved by " } else { "Declined by " };
        view! { <p class="meta">{words} {by.by.name} " " <TimeOf at=by.at form=Form::Full/></p> <Prose text=why chips/> }
    });
    let how =
        (!row.command.is_empty()).then(|| view! { <pre class="evq">{row.command.clone()}</pre> });
    let is_done = row.done.is_some();
    let expects = row.effect.is_some();
    let done = row.done.map(|done| done_view(done, id, writes));
    let another =
        row.effect.as_ref().filter(|_| writes).and_then(|effect| another_view(effect, id, desk));
    let title = one_line(&effect_title(&row.text.0, &row.did), SHORT);
    let effect = row.effect.map(|effect| effect_view(effect, (id, title), desk, writes));
    let open = (!is_done && writes).then(|| {
        view! {
            <div class="folds">
                {(!expects).then(|| view! { <ExpectForm id streams=desk.streams/> })}
                <DoneForm action=Some(id)/>
            </div>
        }
    });
    view! {
        <h2 class="named">{format!("Action {id}")}</h2>
        <p class="meta">"Proposed by " {row.proposed.by.name} " " <TimeOf at=row.proposed.at form=Form::Full/> ". " {state}</p>
        <Prose text=row.text chips/>
        {how}
        {row.marked.map(|marked| marked_view(id, marked, chips))}
        {decided}
        {done}
        {effect}
        {predictions_view(page.predictions, chips)}
        {page.windows.map(|windows| beside_view(page.beside, page.further, windows, chips))}
        {another}
        {contradictions_view(page.contradictions, chips)}
        {open}
        {cited_by_view(page.cited_by, chips)}
    }
    .into_any()
}

/// What had been predicted, and how the readings of the action decided it.
fn predictions_view(
    predictions: Vec<(PredictionId, Score)>,
    chips: Signal<Chips>,
) -> Option<AnyView> {
    let row = |(id, score): (PredictionId, Score)| {
        let id = AnyId::from(id);
        let text = move || chips.with(|chips| chips.get(&id).map(|chip| chip.text.clone()));
        view! { <li><Chip id chips/> " " {score_words(Some(score))} " " {text}</li> }
    };
    (!predictions.is_empty()).then(|| {
        view! { <h3>"Predicted before it"</h3> <ul class="refuters">{predictions.into_iter().map(row).collect_view()}</ul> }.into_any()
    })
}

/// When and by whom it was done, what that said before it was corrected, and what can be said of it now.
fn done_view(done: DoneRow, action: ActionId, writes: bool) -> impl IntoView {
    let confirmed = match &done.confirmed {
        Some(by) => {
            view! { ", confirmed by " {by.by.name.clone()} " " <TimeOf at=by.at form=Form::Short/> }
                .into_any()
        }
        None => ", confirmed: not yet".into_any(),
    };
    let corrected = done.corrected.as_ref().map(|by| {
        view! { " Its time was corrected by " {by.by.name.clone()} " " <TimeOf at=by.at form=Form::Short/> "." }
    });
    let earlier = done.earlier.iter().map(|(by, at)| {
        view! {
            <li>
                <s><TimeOf at=*at form=Form::Full/></s>
                " "
                <span class="meta">"said by " {by.by.name.clone()} " " <TimeOf at=by.at form=Form::Short/></span>
            </li>
        }
    });
    let earlier = (!done.earlier.is_empty())
        .then(|| view! { <ul class="refuters">{earlier.collect_view()}</ul> });
    // Who said it last does not confirm it.
    let is_mine = done.corrected.as_ref().unwrap_or(&done.recorded).by.is_me;
    let confirm = Sending::to::<ConfirmAction>();
    let form = (writes && !is_mine && done.confirmed.is_none()).then(|| {
        view! {
            <CommandForm action=confirm name=format!("confirm-{action}")>
                <input type="hidden" name="action" value=action.to_string()/>
                <button type="submit" class="bare">"Confirm that it was done so"</button>
            </CommandForm>
        }
    });
    view! {
        <p>
            "Done by " {done.by} " " <TimeOf at=done.at form=Form::Full/> ", recorded by " {done.recorded.by.name} " "
            <TimeOf at=done.recorded.at form=Form::Short/> {confirmed} "." {corrected}
        </p>
        {earlier}
        {form}
        {writes.then(|| view! { <CorrectForm action at=done.at/> })}
    }
}

#[component]
fn CorrectForm(action: ActionId, at: Micros) -> impl IntoView {
    let correct = Sending::to::<CorrectAction>();
    view! {
        <details class="edit">
            <summary>"Correct when it was done"</summary>
            <CommandForm action=correct name=format!("correct-{action}")>
                <input type="hidden" name="action" value=action.to_string()/>
                <label>"When, UTC" <input type="text" name="at" required autocomplete="off" value=moment_text(at)/></label>
                <p class="meta">"The time above stays on record. Both windows move, so an effect has to be measured again."</p>
                <button type="submit">"Correct the time"</button>
            </CommandForm>
        </details>
    }
}

#[component]
fn ProposeForm(
    streams: Memo<Vec<(StreamKey, String)>>,
    watch: Memo<Option<(StreamKey, String)>>,
) -> impl IntoView {
    let propose = Sending::to::<ProposeAction>();
    let metric = move || {
        watch.with(|watch| watch.as_ref().map(|(_, query)| query.clone()).unwrap_or_default())
    };
    let asked_by = Signal::derive(move || {
        watch.with(|watch| watch.as_ref().map(|(stream, _)| stream.clone()))
    });
    view! {
        <details class="edit" data-key="a">
            <summary>"Propose an action " <kbd>"a"</kbd></summary>
            <CommandForm action=propose name="propose-action">
                <label>"What would be done" <textarea id="action-text" name="text" rows="2" required></textarea></label>
                <label>"The exact command or change" <input type="text" name="how" autocomplete="off" placeholder="may follow"/></label>
                <label>
                    "Its metric, PromQL; the watch is offered"
                    <input type="text" name="metric" autocomplete="off" list="watched" placeholder="may follow until it is done"/>
                    <datalist id="watched"><option value=metric></option></datalist>
                </label>
                <EffectFields streams asked_by is_sure=false/>
                <button type="submit" class="primary">"Propose"</button>
            </CommandForm>
        </details>
    }
}

#[component]
fn ExpectForm(id: ActionId, streams: Memo<Vec<(StreamKey, String)>>) -> impl IntoView {
    let expect = Sending::to::<ExpectEffect>();
    view! {
        <details class="edit">
            <summary>{format!("Say what {id} is to change")}</summary>
            <CommandForm action=expect name=format!("expect-{id}")>
                <input type="hidden" name="action" value=id.to_string()/>
                <label>"Its metric, PromQL" <input type="text" name="metric" required autocomplete="off"/></label>
                <EffectFields streams asked_by=Signal::stored(None) is_sure=true/>
                <button type="submit">"Say so"</button>
            </CommandForm>
        </details>
    }
}

/// Which stream asks, where the metric moves, and how long before and after. Ten minutes each are usual.
#[component]
fn EffectFields(
    streams: Memo<Vec<(StreamKey, String)>>,
    asked_by: Signal<Option<StreamKey>>,
    /// A metric is given in any case.
    is_sure: bool,
) -> impl IntoView {
    let options = move || {
        streams.with(|streams| {
            asked_by.with(|asked_by| stream_options_with(streams, asked_by.as_ref()))
        })
    };
    let minutes = |name: &'static str,
                   words: &'static str,
                   value: &'static str,
                   least: &'static str| {
        view! { <label>{words} <input type="number" name=name min=least max="1440" value=value/></label> }
    };
    view! {
        <label>"The stream that asks it" <select name="stream">{options}</select></label>
        <label>
            "It is expected to"
            <select name="direction" required=is_sure>
                <option value="">"choose"</option>
                <option value="up">"rise"</option>
                <option value="down">"fall"</option>
            </select>
        </label>
        {minutes("before_mins", "Minutes before", "10", "4")}
        {minutes("settle_mins", "Minutes until it settles", "0", "0")}
        {minutes("after_mins", "Minutes after", "10", "4")}
    }
}

#[component]
fn DecideForm(action: ActionId) -> impl IntoView {
    let decide = Sending::to::<DecideAction>();
    view! {
        <details class="edit">
        <summary>{format!("Approve or decline {action}")}</summary>
        <CommandForm action=decide name=format!("decide-{action}")>
            <input type="hidden" name="action" value=action.to_string()/>
            <fieldset>
                <legend>"Decide"</legend>
                <label class="plain"><input type="radio" name="approve" value="true" required/> "approve"</label>
                <label class="plain"><input type="radio" name="approve" value="false"/> "decline"</label>
            </fieldset>
            <label>"Why" <input type="text" name="why" autocomplete="off" placeholder="required to decline"/></label>
            <button type="submit">{format!("Decide on {action}")}</button>
        </CommandForm>
        </details>
    }
}

/// Records that something was done: what, who and when are enough.
#[component]
fn DoneForm(action: Option<ActionId>) -> impl IntoView {
    let done = Sending::to::<ActionDone>();
    let words = action
        .map_or_else(|| "Record what was done".to_owned(), |id| format!("Record {id} as done"));
    let button = words.clone();
    let name = action.map_or_else(|| "done".to_owned(), |id| format!("done-{id}"));
    view! {
        <details class="edit">
            <summary>{words}</summary>
            <CommandForm action=done name>
                {match action {
                    Some(id) => view! { <input type="hidden" name="action" value=id.to_string()/> }.into_any(),
                    None => view! { <label>"What was done" <textarea name="text" rows="2" required></textarea></label> }.into_any(),
                }}
                <label>"By whom" <input type="text" name="by" autocomplete="off" placeholder="empty: by you"/></label>
                <label>"When, UTC" <input type="text" name="at" autocomplete="off" placeholder="empty: now"/></label>
                <label>"The exact command or change" <input type="text" name="how" autocomplete="off" placeholder="may stay empty"/></label>
                <button type="submit">{button}</button>
            </CommandForm>
        </details>
    }
}
