//! What a zero says about absence, and what would prove it.

use crate::api::proofs::ExcuseAbsence;
use crate::features::query::fields::Fields;
use crate::features::query::prepared::PreparedQuery;
use crate::ui::chip::Chip;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use evidence::query::Query;
use ledger::id::{EvidenceId, QuestionId};
use ledger::rules::Absence;
use ledger::view::chip::Chips;
use leptos::prelude::*;

/// A few words for where there is room for no more.
pub fn absence_mark(absence: Absence) -> impl IntoView {
    let (class, words) = match absence {
        Absence::Proven { .. } => ("st st-good", "zero proven by a control"),
        Absence::NoKnownEvent => {
            ("st st-unk", "absence unproven, no known event to check it against")
        }
        Absence::Unproven => ("st st-warn", "absence unproven"),
        Absence::Partial => ("st st-warn", "absence unproven, the answer is partial"),
        Absence::ControlFailed { .. } => ("st st-stop", "absence unproven, its control failed"),
    };
    view! { <span class=class>{words}</span> }
}

/// What a zero says about absence, in a sentence.
pub fn absence_view(absence: Absence, chips: Signal<Chips>) -> AnyView {
    let control = |id: EvidenceId, words: &'static str| {
        view! { <p>{absence_mark(absence)} " " <Chip id chips/> " " {words}</p> }.into_any()
    };
    match absence {
        Absence::Proven { control: id } => control(id, "runs the same query over another window and finds such an event, so this query would have found one here."),
        Absence::ControlFailed { control: id } => {
            control(id, "runs the same query over a window with a known event and misses that too: this query can't see what it looks for.")
        }
        Absence::NoKnownEvent => {
            view! { <p>{absence_mark(absence)} ". Nothing can show that this query would have found one."</p> }.into_any()
        }
        Absence::Partial => {
            view! { <p>{absence_mark(absence)} ". The event may be in the missing part, so this can't support a finding of absence."</p> }
                .into_any()
        }
        Absence::Unproven => view! {
            <p>
                {absence_mark(absence)}
                ". Nothing on record shows that this query would have found anything, so it can't support a finding of absence until a control does."
            </p>
        }
        .into_any(),
    }
}

/// The control of a query that found nothing: the same over a window with a known event. Lines are not brought, their number is enough.
#[component]
pub fn ControlForm(
    /// The evidence that shows nothing.
    id: EvidenceId,
    /// Its query.
    query: Query,
    /// The question it was run for.
    question: Option<QuestionId>,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let excuse = Sending::to::<ExcuseAbsence>();
    let Fields { from, to, .. } = Fields::of_window(query.window);
    let query = Fields {
        from: String::new(),
        to: String::new(),
        size: "0".to_owned(),
        ..Fields::of(&query)
    };
    view! {
        <details class="edit">
            <summary>{format!("Run a control for {id}")}</summary>
            <PreparedQuery name=format!("control-{id}") stream=desk.stream.get_value() query question>
                <input type="hidden" name="control_of" value=id.to_string()/>
                <p class="meta">"The same query, counting matches in a window in which such an event is known to have happened."</p>
                <label>"From, UTC" <input type="text" name="from" required autocomplete="off" value=from/></label>
                <label>"To, UTC" <input type="text" name="to" required autocomplete="off" value=to/></label>
                <button type="submit">"Run the control"</button>
            </PreparedQuery>
            <CommandForm action=excuse name=format!("excuse-{id}")>
                <input type="hidden" name="evidence" value=id.to_string()/>
                <label>
                    "Or: no such event is known, because"
                    <input type="text" name="why" required autocomplete="off"/>
                </label>
                <button type="submit" class="bare">"Record that"</button>
            </CommandForm>
        </details>
    }
}
