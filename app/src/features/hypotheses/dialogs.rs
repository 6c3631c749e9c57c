//! Dialogs for hypotheses, tests and predictions.

use super::conclusion::{conclude, is_concluded};
use super::reopening;
use crate::api::hypotheses::{
    AddRefuter, AnnotateItem, DemoteHypothesis, EditItem, ExpectAnswer, NoteHunch,
    ProposeHypothesis, RelateHypothesis,
};
use crate::api::proofs::{ScorePrediction, SealPrediction};
use crate::api::write::RuleOutHypothesis;
use crate::features::questions::dialogs::list_recipients;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::{
    RadioGroup, SelectField, TextAreaField, TextField, hidden, options, stream_choices,
};
use crate::ui::picker::ItemPicker;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::id::{AnyId, HypothesisId, PredictionId, QuestionId};
use ledger::model::state::{Hypothesis, State};
use ledger::model::webhook::WEBHOOK_STREAM;
use ledger::text::one_line;
use leptos::prelude::*;
use views::hypothesis_board::hypothesis_summaries;

const TEST_SUGGESTIONS: [&str; 4] = [
    "It was already present before the impact began",
    "An instance without it is also affected",
    "Removing it changes nothing",
    "More of it does not make the problem worse",
];

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let state = request.state;
    let item = request.parse::<HypothesisId>("item").and_then(|id| state.hypotheses.get(&id));
    let item: Option<&Hypothesis> = item.map(AsRef::as_ref);
    Some(match request.name {
        "new-hypothesis" | "new-hunch" => match item {
            Some(hunch) => add_test(request, hunch.id),
            None => propose(request),
        },
        "edit-hypothesis" if is_concluded(state, item?.id) => conclude(request, item?),
        "edit-hypothesis" => {
            edit_text(state, item?.id.into(), "Possible cause", item?.text.clone())
        }
        "add-test" => add_test(request, item?.id),
        "rule-out" => rule_out(item?),
        "reopen" => reopening::reopen(request, item?)?,
        "keep-dismissed" => reopening::keep(request, item?)?,
        "root-cause" => conclude(request, item?),
        "contributing-factor" => mark_contributing(item?.id),
        "supersede" => supersede(state, item?.id),
        "dispute" => dispute(state, request.parse("item")?)?,
        "demote" => demote(item?.id),
        "relate" => relate(state, item?.id),
        "expect-answer" => expect_answer(state, request.parse("item")?),
        "new-prediction" => predict(request),
        "score" => score(request, request.parse("item")?)?,
        _ => return None,
    })
}

/// The test is optional, and is left out if no stream could check it.
fn propose(request: &DialogRequest<'_>) -> Dialog {
    let (streams, stream) = (list_testers(request), suggest_stream(request));
    let text = request.param("text").unwrap_or_default().to_owned();
    let (action, test) = if streams.is_empty() {
        (Submission::to::<NoteHunch>(), None)
    } else {
        let test = view! { <TestFields label="Wrong if (optional)" streams stream/> };
        (Submission::to::<ProposeHypothesis>(), Some(test.into_any()))
    };
    let form = view! {
        <DialogForm action name="propose" submit="Add hypothesis">
            <TextAreaField name="text" label="Possible cause" value=text rows=2 required=true/>
            {test}
        </DialogForm>
    };
    Dialog::new("New hypothesis", form)
}

/// The streams and people that can check a test. Nobody can query the stream of alerts.
fn list_testers(request: &DialogRequest<'_>) -> Vec<(String, String)> {
    let mut streams = list_recipients(request);
    streams.retain(|(key, _)| key != WEBHOOK_STREAM);
    streams
}

/// A test is usually a query, so this prefers a stream with a source, and the user's own first.
fn suggest_stream(request: &DialogRequest<'_>) -> String {
    let me = request.page.me();
    let mut with_source = request.state.streams.iter().filter(|stream| stream.source.is_some());
    let own = with_source.clone().find(|stream| stream.owner.as_ref() == Some(&me));
    own.or_else(|| with_source.next()).map(|stream| stream.key.0.clone()).unwrap_or_default()
}

#[component]
fn TestFields(
    label: &'static str,
    streams: Vec<(String, String)>,
    stream: String,
) -> impl IntoView {
    view! {
        <label class="field">
            <b>{label}</b>
            <input
                class="input"
                name="observation"
                list="test-suggestions"
                placeholder="Errors continue after the rollback"
                autocomplete="off"
            />
        </label>
        <datalist id="test-suggestions">
            {TEST_SUGGESTIONS.map(|text| view! { <option value=text></option> })}
        </datalist>
        <SelectField name="stream" label="Tested by" options=streams value=stream/>
        <details>
            <summary>"More options"</summary>
            <div class="stack">
                <ItemPicker name="asked" label="Use an existing question" kinds="Q" single=true/>
                <TextField name="component" label="Component"/>
                <div class="columns">
                    <TextField name="from" label="From (UTC)" placeholder="Incident start"/>
                    <TextField name="to" label="To (UTC)" placeholder="Now"/>
                </div>
            </div>
        </details>
    }
}

/// Edits the text and short title of a hypothesis or an action.
pub(crate) fn edit_text(state: &State, id: AnyId, label: &'static str, text: String) -> Dialog {
    let title = state.title(id).unwrap_or_default().to_owned();
    let form = view! {
        <DialogForm action={Submission::to::<EditItem>()} name=format!("edit-{id}") submit="Save">
            {hidden("item", id)}
            <TextAreaField name="text" label value=text required=true/>
            <TextField name="title" label="Short title (optional)" value=title/>
        </DialogForm>
    };
    Dialog::new(format!("Edit {id}"), form)
}

fn add_test(request: &DialogRequest<'_>, id: HypothesisId) -> Dialog {
    let title = "What would prove it wrong?";
    let streams = list_testers(request);
    if streams.is_empty() {
        let next = dialog_button("Add a stream", "button", "add-stream", &[]);
        return prerequisite(title, "A test needs a stream that can check it.", next);
    }
    let stream = suggest_stream(request);
    let action = Submission::to::<AddRefuter>();
    let form = view! {
        <DialogForm action name=format!("test-{id}") submit="Add test">
            {hidden("hypothesis", id)} <TestFields label="Wrong if" streams stream/>
        </DialogForm>
    };
    Dialog::new(title, form)
}

fn rule_out(hypothesis: &Hypothesis) -> Dialog {
    let (id, text) = (hypothesis.id, one_line(&hypothesis.text, 200));
    let action = Submission::to::<RuleOutHypothesis>();
    let form = view! {
        <DialogForm action name=format!("rule-out-{id}") submit="Rule out">
            {hidden("hypothesis", id)} <p class="prose">{text}</p>
            <ItemPicker name="refuted_by" label="Refuted by (required)" kinds="FE" single=true required=true/>
            <TextField name="why" label="Reason" hint="Say what the evidence shows. A finding needs no reason."/>
        </DialogForm>
    };
    Dialog::new(format!("Rule out {id}"), form)
}

/// A dialog that sets `attribute` of `item` to the `value` field in `fields`.
pub(crate) fn annotate(
    title: String,
    submit: &'static str,
    (item, attribute): (AnyId, &str),
    fields: AnyView,
) -> Dialog {
    // The name becomes part of a command ID, which has no underscores.
    let name = format!("{}-{item}", attribute.replace('_', "-"));
    let action = Submission::to::<AnnotateItem>();
    let subject = (hidden("item", item), hidden("attribute", attribute));
    Dialog::new(title, view! { <DialogForm action name submit>{subject} {fields}</DialogForm> })
}

fn mark_contributing(id: HypothesisId) -> Dialog {
    let field =
        view! { <TextAreaField name="value" label="How did it contribute?" rows=2 required=true/> };
    let title = format!("Mark {id} as a contributing factor");
    annotate(title, "Save", (id.into(), "contributing_factor"), field.into_any())
}

fn supersede(state: &State, id: HypothesisId) -> Dialog {
    let title = format!("Supersede {id}");
    let options =
        list_choices(state, |other| other.id != id && state.superseded_by(other.id).is_none());
    if options.is_empty() {
        let reason = "Add its replacement first, with a test or a finding.";
        return prerequisite(&title, reason, new_hypothesis_button());
    }
    let field = view! { <SelectField name="value" label="Replaced by" options/> };
    annotate(title, "Supersede", (id.into(), "superseded_by"), field.into_any())
}

fn dispute(state: &State, id: QuestionId) -> Option<Dialog> {
    let test = one_line(&state.questions.get(&id)?.text, 200);
    let fields = view! {
        <p class="prose">"Test: " {test}</p>
        <TextAreaField name="value" label="Why is the result wrong or weak?" rows=2 required=true/>
    };
    let title = "Dispute the test's result".to_owned();
    Some(annotate(title, "Dispute and reopen", (id.into(), "dispute"), fields.into_any()))
}

fn demote(id: HypothesisId) -> Dialog {
    let action = Submission::to::<DemoteHypothesis>();
    let form = view! {
        <DialogForm action name=format!("demote-{id}") submit="Mark as trigger">
            {hidden("hypothesis", id)}
            <TextField name="why" label="Why is it a trigger and not the cause?" required=true/>
        </DialogForm>
    };
    Dialog::new(format!("Mark {id} as trigger only"), form)
}

fn relate(state: &State, id: HypothesisId) -> Dialog {
    let (title, others) = (format!("Link {id}"), list_choices(state, |other| other.id != id));
    if others.is_empty() {
        return prerequisite(
            &title,
            "No other hypothesis has a test or a finding yet.",
            new_hypothesis_button(),
        );
    }
    let relations = options(&[
        ("rival_of", "Rival of"),
        ("subsumes", "Includes"),
        ("duplicates", "Duplicate of"),
    ]);
    let action = Submission::to::<RelateHypothesis>();
    let form = view! {
        <DialogForm action name=format!("relate-{id}") submit="Link">
            {hidden("hypothesis", id)}
            <SelectField name="relation" label="Relation" options=relations/>
            <SelectField name="other" label="Other hypothesis" options=others/>
        </DialogForm>
    };
    Dialog::new(title, form)
}

fn expect_answer(state: &State, question: QuestionId) -> Dialog {
    let (title, hypotheses) =
        (format!("Expected answer to {question}"), list_choices(state, |_| true));
    if hypotheses.is_empty() {
        return prerequisite(
            &title,
            "No hypothesis has a test or a finding yet.",
            new_hypothesis_button(),
        );
    }
    let action = Submission::to::<ExpectAnswer>();
    let form = view! {
        <DialogForm action name=format!("expect-{question}") submit="Save">
            {hidden("question", question)}
            <SelectField name="hypothesis" label="If this hypothesis is true" options=hypotheses/>
            <TextField name="answer" label="Expected answer" hint="Leave empty to remove it."/>
        </DialogForm>
    };
    Dialog::new(title, form)
}

fn predict(request: &DialogRequest<'_>) -> Dialog {
    let item = request.param("item").unwrap_or_default().to_owned();
    let hypotheses = [options(&[("", "None")]), list_choices(request.state, |_| true)].concat();
    let (action, streams) = (Submission::to::<SealPrediction>(), stream_choices(request.page));
    let form = view! {
        <DialogForm action name="predict" submit="Add test">
            <TextAreaField name="text" label="What do you expect?" rows=2 required=true/>
            <TextField name="about" label="How will it be checked?" required=true/>
            <SelectField name="hypothesis" label="Hypothesis" options=hypotheses value=item/>
            <SelectField name="stream" label="Stream" options=streams/>
        </DialogForm>
    };
    Dialog::new("Test an expected result", form)
}

fn score(request: &DialogRequest<'_>, id: PredictionId) -> Option<Dialog> {
    let prediction = request.state.predictions.get(&id)?;
    let text = one_line(&prediction.text, 400);
    let requested = request.param("evidence").filter(|ids| !ids.is_empty()).map(str::to_owned);
    let value = requested.or(prediction.run.map(|run| run.to_string())).unwrap_or_default();
    let scores =
        options(&[("hit", "Matched"), ("miss", "Missed"), ("not_decidable", "Inconclusive")]);
    let action = Submission::to::<ScorePrediction>();
    let form = view! {
        <DialogForm action name=format!("score-{id}") submit="Record outcome">
            {hidden("prediction", id)} <p class="prose">{text}</p>
            <RadioGroup name="score" label="Outcome" options=scores/>
            <ItemPicker name="evidence" label="Newer evidence (required unless inconclusive)" kinds="E" value/>
            <TextField name="why" label="Details" hint="Required if inconclusive."/>
        </DialogForm>
    };
    Some(Dialog::new("Record the test's result", form))
}

/// Select options for hypotheses, excluding hunches and retracted ones.
fn list_choices(state: &State, include: impl Fn(&Hypothesis) -> bool) -> Vec<(String, String)> {
    let is_offered = |id: HypothesisId| {
        !state.is_retracted(id)
            && state
                .hypotheses
                .get(&id)
                .is_some_and(|found| found.proposed.is_some() && include(found))
    };
    let offered = hypothesis_summaries(state).into_iter().filter(|row| is_offered(row.id));
    offered.map(|row| (row.id.to_string(), format!("{} {}", row.id, row.title))).collect()
}

fn new_hypothesis_button() -> AnyView {
    dialog_button("New hypothesis", "button", "new-hypothesis", &[])
}

/// Replaces a form that the ledger would refuse.
pub(super) fn prerequisite(title: &str, text: &'static str, next: AnyView) -> Dialog {
    let content =
        view! { <div class="card-body stack">{notice(Tone::Info, text)} <div>{next}</div></div> };
    Dialog::new(title, content)
}
