//! Corrections of a moment, and the moments that are milestones of the incident.

use crate::api::timeline::{CorrectMoment, NameMilestone};
use crate::features::timeline::entries::kind_choice;
use crate::format::span;
use crate::ui::chip::Chip;
use crate::ui::field::stream_options_with;
use crate::ui::form::CommandForm;
use crate::ui::prose::Prose;
use crate::ui::raw_text::TextArea;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use evidence::time::Micros;
use ledger::event::{Milestone, Precision};
use ledger::rules::MilestoneTime;
use ledger::view::chip::Chips;
use ledger::view::moment::{MomentPage, MomentView};
use ledger::view::parts::EvidenceLine;
use leptos::prelude::*;

/// What a moment said before it was corrected.
pub fn earlier_view(page: &MomentPage, chips: Signal<Chips>) -> Option<AnyView> {
    let rows = page.earlier.iter().cloned().map(|(by, occurred, text)| {
        view! {
            <li>
                <s>{occurred.short()}</s>
                " "
                <Prose text chips/>
                <span class="meta">"by " {by.by.name} " " <TimeOf at=by.at form=Form::Short/></span>
            </li>
        }
    });
    (!page.earlier.is_empty())
        .then(|| view! { <h3>"Before it was corrected"</h3> <ul class="refuters">{rows.collect_view()}</ul> }.into_any())
}

/// Corrects a moment: another time, an end that came later, other words, another lane.
#[component]
pub fn Correct(
    /// As it reads now.
    moment: MomentView,
) -> impl IntoView {
    let correct = Sending::to::<CorrectMoment>();
    let known = moment.stream.map(|stream| stream.key);
    let streams = expect_context::<Desk>()
        .streams
        .with_untracked(|streams| stream_options_with(streams, known.as_ref()));
    let none = known.is_none().then(|| view! { <option value="">"none"</option> });
    let occurred = moment.occurred;
    let until =
        if occurred.open { Some("open".to_owned()) } else { occurred.until.map(Micros::rfc3339) };
    let cited = |line: &EvidenceLine| {
        line.line.map_or_else(|| line.id.to_string(), |number| format!("{}:{number}", line.id))
    };
    let evidence = moment.evidence.iter().map(cited).collect::<Vec<_>>().join(", ");
    view! {
        <details class="edit">
            <summary>"Correct it, or say when it ended"</summary>
            <CommandForm action=correct name=format!("correct-{}", moment.id)>
                <input type="hidden" name="moment" value=moment.id.to_string()/>
                <label>"What happened" <TextArea text={moment.text.0} {..} name="text" rows="2" required=true/></label>
                <label>"When, UTC" <input type="text" name="at" required value=occurred.at.rfc3339()/></label>
                <label>"Until" <input type="text" name="until" placeholder="empty: a point; open: not ended yet" value=until/></label>
                {known_to(occurred.precision)}
                <label>"Evidence" <input type="text" name="evidence" value=evidence placeholder="E-17, E-28:4"/></label>
                <label>"Stream" <select name="stream">{none} {streams}</select></label>
                {kind_choice(moment.kind)}
                <p class="meta">"The current version stays on record."</p>
                <div class="tools">
                    <button type="submit">"Save correction"</button>
                </div>
            </CommandForm>
        </details>
    }
}

/// How well the time is known.
pub fn known_to(known: Precision) -> impl IntoView {
    let options = Precision::ALL.map(|precision| {
        let words = if precision == Precision::Between {
            "between the two times"
        } else {
            precision.as_str()
        };
        view! { <option value=precision.as_str() selected=precision == known>{words}</option> }
    });
    view! { <label>"Precision" <select name="precision">{options}</select></label> }
}

/// Marks a moment as a milestone of the incident, or no longer.
#[component]
pub fn NameIt(
    /// Which.
    moment: MomentView,
) -> impl IntoView {
    let (name, clear) = (Sending::to::<NameMilestone>(), Sending::to::<NameMilestone>());
    let named = moment.milestones;
    let others = Milestone::ALL.into_iter().filter(|milestone| !named.contains(milestone));
    let options = others
        .map(|milestone| view! { <option value=milestone.as_str()>{milestone.as_str()}</option> })
        .collect_view();
    let buttons = named.iter().map(|milestone| {
        let words = format!("Clear \"{}\"", milestone.as_str());
        view! { <button type="submit" name="milestone" value=milestone.as_str()>{words}</button> " " }
    });
    let buttons = buttons.collect_view();
    view! {
        {(!named.is_empty()).then(|| {
            view! { <CommandForm action=clear name=format!("clear-{}", moment.id)><div class="tools">{buttons}</div></CommandForm> }
        })}
        <CommandForm action=name name=format!("milestone-{}", moment.id)>
            <input type="hidden" name="moment" value=moment.id.to_string()/>
            <div class="fact">
                <label>
                    "Milestone " <select name="milestone" required>
                        <option value="">"choose"</option>
                        {options}
                    </select>
                </label>
                <button type="submit">"Set milestone"</button>
            </div>
        </CommandForm>
    }
}

/// The milestones of the incident: when, how long after the onset, and which is missing.
pub fn turns_view(turns: &[MilestoneTime], chips: Signal<Chips>) -> AnyView {
    let row = |turn: &MilestoneTime| {
        let when = match (turn.at, turn.moment) {
            (Some(at), Some(id)) => view! { {at.short()} " " <Chip id chips/> }.into_any(),
            (Some(at), None) => {
                view! { {at.short()} " " <span class="quiet">"set on the incident itself"</span> }
                    .into_any()
            }
            (None, _) => view! { <span class="quiet">"no moment marked yet"</span> }.into_any(),
        };
        let after = turn.since_onset_secs.map(|secs| match secs {
            secs if secs < 0 => format!(
                "{} before the onset",
                span(secs.saturating_neg().saturating_mul(1_000_000))
            ),
            secs => format!("after {}", span(secs.saturating_mul(1_000_000))),
        });
        view! {
            <tr>
                <th scope="row">{turn.milestone.as_str()}</th>
                <td>{when}</td>
                <td>{after}</td>
            </tr>
        }
    };
    view! {
        <section aria-labelledby="h-turns">
            <h3 id="h-turns">"Milestones"</h3>
            <table>
                <caption class="vh">"Milestones of the incident"</caption>
                <thead class="vh">
                    <tr>
                        <th scope="col">"Milestone"</th>
                        <th scope="col">"When, UTC"</th>
                        <th scope="col">"After the onset"</th>
                    </tr>
                </thead>
                <tbody>{turns.iter().map(row).collect_view()}</tbody>
            </table>
            <p class="meta">"Choose one when you add a moment, or on its page."</p>
        </section>
    }
    .into_any()
}
