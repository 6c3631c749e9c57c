//! Dialogs that change, retract or dispute a claim.

use super::meaning::render_meaning_fields;
use super::resting::render_resting_items;
use crate::api::document::{CheckMend, MendFinding};
use crate::api::proofs::NoteContradiction;
use crate::api::streams::ExplainWithEvidence;
use crate::api::write::{
    AddMeaning, AffirmClaims, AmendFinding, CompleteFinding, RetractAndRuleOut,
};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{Checkbox, RadioGroup, TextAreaField, TextField, hidden, options};
use crate::ui::numbers::number_hints;
use crate::ui::picker::ItemPicker;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::id::{AnyId, ContradictionId, FindingId, Slug};
use ledger::model::state::{Contradiction, Finding, State};
use ledger::rules::steps::StepRole;
use ledger::rules::{backing_findings, find_dispute, is_candidate};
use ledger::text::{citations, one_line};
use leptos::prelude::*;
use views::chip::chip;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let state = request.state;
    let finding = || state.findings.get(&request.parse::<FindingId>("item")?);
    match request.name {
        "amend" => Some(amend(state, finding()?)),
        "add-meaning" => add_meaning(state, finding()?.id),
        "add-reasoning" => Some(add_reasoning(finding()?)),
        "record-fix" => record_fix(state, finding()?.id),
        "verify-fix" => verify_fix(finding()?),
        "retract" => retract(state, request.page.slug(), request.parse("item")?),
        "reaffirm" => reaffirm(state, request.param("item")?),
        "dispute-finding" => dispute(state, finding()?.id),
        "uphold" => explain(state, find_dispute(state, finding()?.id.into())?.id),
        "new-contradiction" => Some(flag_contradiction(request.parse("item"))),
        "explain" => explain(state, request.parse("item")?),
        _ => None,
    }
}

/// Shows which item the dialog is about.
fn quote(state: &State, id: AnyId) -> Option<AnyView> {
    let text = chip(state, id)?.text;
    let mark = id.is_shown().then(|| view! { " " <span class="chip">{id.to_string()}</span> });
    Some(view! { <p class="claim">{text} {mark}</p> }.into_any())
}

fn amend(state: &State, finding: &Finding) -> Dialog {
    let dispute = find_dispute(state, finding.id.into());
    let reason = if dispute.is_some() { "sharper_reading" } else { "slip" };
    let effect = dispute.map(|_| notice(Tone::Info, "Amending this finding ends its dispute."));
    let (id, value) = (finding.id, finding.text.clone());
    let action = Submission::to::<AmendFinding>();
    let options = options(&[("slip", "Fix a typo"), ("sharper_reading", "Make it more precise")]);
    let form = view! {
        <DialogForm action name=format!("amend-{id}") submit="Amend">
            {hidden("finding", id)}
            <TextAreaField name="text" label="Finding" value required=true/>
            {number_hints()}
            <RadioGroup name="why" label="Reason" options value=reason/>
            {effect}
        </DialogForm>
    };
    Dialog::new(format!("Amend {id}"), form)
}

fn add_meaning(state: &State, id: FindingId) -> Option<Dialog> {
    let (action, claim) = (Submission::to::<AddMeaning>(), quote(state, id.into())?);
    let form = view! {
        <DialogForm action name=format!("meaning-{id}") submit="Save">
            {hidden("finding", id)} {claim}
            <div class="stack meaning">{render_meaning_fields()}</div>
        </DialogForm>
    };
    Some(Dialog::new(format!("Link {id} to a hypothesis"), form))
}

fn add_reasoning(finding: &Finding) -> Dialog {
    let id = finding.id;
    let action = Submission::to::<CompleteFinding>();
    let fields = [
        ("reasoning", "Reasoning", &finding.reasoning),
        ("ruled_out", "Ruled out", &finding.ruled_out),
        ("could_not_check", "Could not check", &finding.could_not_check),
    ]
    .map(|(name, label, text)| {
        // The ledger can replace these texts but not clear them.
        let (required, value) = (text.is_some(), text.clone().unwrap_or_default());
        view! { <TextAreaField name label value required/> }
    });
    let form = view! {
        <DialogForm action name=format!("complete-{id}") submit="Save">
            {hidden("finding", id)} {fields}
        </DialogForm>
    };
    Dialog::new(format!("Reasoning for {id}"), form)
}

fn record_fix(state: &State, id: FindingId) -> Option<Dialog> {
    let (action, claim) = (Submission::to::<MendFinding>(), quote(state, id.into())?);
    let form = view! {
        <DialogForm action name=format!("fix-{id}") submit="Link fix">
            {hidden("finding", id)} {claim}
            <TextField name="by" label="Commit, setting or release" required=true/>
        </DialogForm>
    };
    Some(Dialog::new("Link a fix", form))
}

fn verify_fix(finding: &Finding) -> Option<Dialog> {
    let (id, fix) = (finding.id, finding.mended.as_ref()?.by.clone());
    let action = Submission::to::<CheckMend>();
    let options = options(&[("true", "Yes"), ("false", "No")]);
    let form = view! {
        <DialogForm action name=format!("verify-{id}") submit="Save">
            {hidden("finding", id)} <p class="claim">{fix}</p>
            <RadioGroup name="holds" label=format!("Does this fix address {id}?") options/>
            <TextField name="why" label="What you checked"/>
        </DialogForm>
    };
    Some(Dialog::new("Verify the fix", form))
}

fn retract(state: &State, slug: Slug, id: AnyId) -> Option<Dialog> {
    let (action, claim) = (Submission::to::<RetractAndRuleOut>(), quote(state, id)?);
    let effect = "A retraction cannot be undone. The claim stays visible, and whatever depends on \
                  it is flagged.";
    // Whoever concedes a dispute need not type its reason again.
    let dispute = find_dispute(state, id).filter(|open| open.sides.contains(&id));
    let reason = dispute.map(|open| open.text.replace('\n', " ")).unwrap_or_default();
    let refuted_by = list_refuting_items(state, &reason, id);
    let resting = render_resting_items(slug, id);
    let offers = offer_ruling_out(state, id, !refuted_by.is_empty());
    let form = view! {
        <DialogForm action name=format!("retract-{id}") submit="Retract" danger=true>
            {hidden("claim", id)} {claim}
            <TextField name="why" label="Reason" value=reason required=true/>
            <ItemPicker name="killed_by" label="Refuted by (optional)" kinds="EF" value=refuted_by except=id/>
            {offers}
            <TextField name="believed" label="Why it seemed right (optional)"/>
            {resting}
            {notice(Tone::Warning, effect)}
        </DialogForm>
    };
    Some(Dialog::new(format!("Retract {}", id.mention()), form))
}

/// The unretracted evidence and findings that `reason` cites against `claim`, separated by spaces.
fn list_refuting_items(state: &State, reason: &str, claim: AnyId) -> String {
    let mut items = Vec::new();
    for (id, _) in citations(reason) {
        let can_refute = matches!(id, AnyId::EvidenceId(_) | AnyId::FindingId(_))
            && id != claim
            && !state.is_retracted(id);
        if can_refute && !items.contains(&id.to_string()) {
            items.push(id.to_string());
        }
    }
    items.join(" ")
}

/// A checkbox for each open hypothesis that has `claim` as a cause or as its only support. It starts
/// checked only if there is evidence, and nothing else speaks for the hypothesis.
fn offer_ruling_out(state: &State, claim: AnyId, has_evidence: bool) -> Vec<AnyView> {
    let AnyId::FindingId(finding) = claim else { return Vec::new() };
    let mut offers = Vec::new();
    for hypothesis in state.hypotheses.values().filter(|found| is_candidate(state, found)) {
        let id = hypothesis.id;
        let is_cause = state
            .steps(id)
            .iter()
            .any(|step| step.role == StepRole::Cause && step.finding == Some(finding));
        let is_only_support =
            matches!(backing_findings(state, id).as_slice(), [only] if only.id == finding);
        if !is_cause && !is_only_support {
            continue;
        }
        let checked = has_evidence
            && is_only_support
            && hypothesis.refuters.is_empty()
            && hypothesis.cause.is_none();
        let text = chip(state, id.into()).map(|chip| chip.text).unwrap_or_default();
        let label = format!("Also rule out {id} with this reason and evidence: {text}");
        let name = format!("hypotheses[{}]", offers.len());
        offers.push(view! { <Checkbox name label checked value=id.to_string()/> }.into_any());
    }
    offers
}

fn reaffirm(state: &State, ids: &str) -> Option<Dialog> {
    let claims: Vec<_> =
        ids.split(' ').map(|id| quote(state, id.parse().ok()?)).collect::<Option<_>>()?;
    let name = format!("reaffirm-{}", ids.split(' ').next()?);
    let ids = hidden("claims", ids);
    let form = view! {
        <DialogForm action={Submission::to::<AffirmClaims>()} name submit="Confirm">
            {ids} {claims}
            <TextField name="why" label="Why it still holds" required=true/>
        </DialogForm>
    };
    Some(Dialog::new("Confirm it still holds", form))
}

fn dispute(state: &State, id: FindingId) -> Option<Dialog> {
    let (action, claim) = (Submission::to::<NoteContradiction>(), quote(state, id.into())?);
    let placeholder = "Why it is wrong. Cite evidence by its ID, such as E-4.";
    let effect = "Its author and the coordinator get a task. The finding is marked as disputed \
                  until it is retracted, or a person amends or upholds it.";
    let form = view! {
        <DialogForm action name=format!("dispute-{id}") submit="Dispute">
            {hidden("sides", id)} {claim}
            <TextAreaField name="text" label="Reason" placeholder rows=2 required=true/>
            {notice(Tone::Info, effect)}
        </DialogForm>
    };
    Some(Dialog::new(format!("Dispute {id}"), form))
}

fn flag_contradiction(side: Option<AnyId>) -> Dialog {
    let action = Submission::to::<NoteContradiction>();
    let value = side.map(|id| id.to_string()).unwrap_or_default();
    let form = view! {
        <DialogForm action name="contradiction" submit="Flag contradiction">
            <TextAreaField name="text" label="What conflicts" rows=2 required=true/>
            <ItemPicker name="sides" label="Items (two or more)" kinds="EFHM" value required=true/>
        </DialogForm>
    };
    Dialog::new("Flag a contradiction", form)
}

/// Quotes the wording that was disputed, if an agent has changed it since.
fn describe_amendment(state: &State, dispute: &Contradiction) -> Option<String> {
    dispute.agent_amendment.as_ref()?;
    let finding = state.findings.get(&dispute.disputed_finding()?)?;
    let (.., wording) = finding.amended.iter().find(|(stamp, ..)| stamp.seq > dispute.noted.seq)?;
    Some(format!(
        "An agent has amended this finding, and upholding it accepts the amendment. \
         When it was disputed, it read: “{}”",
        one_line(wording, usize::MAX)
    ))
}

/// Explaining a dispute upholds its finding.
fn explain(state: &State, id: ContradictionId) -> Option<Dialog> {
    let (action, claim) = (Submission::to::<ExplainWithEvidence>(), quote(state, id.into())?);
    let contradiction = state.contradictions.get(&id)?;
    let disputed = contradiction.disputed_finding().map(AnyId::from);
    let amendment = describe_amendment(state, contradiction).map(|text| notice(Tone::Info, text));
    let finding = disputed.and_then(|finding| quote(state, finding));
    let (submit, placeholder) = match disputed {
        Some(_) => ("Uphold", "Why the finding holds. Its author must also cite evidence."),
        None => ("Explain", "How these can all be true"),
    };
    let form = view! {
        <DialogForm action name=format!("explain-{id}") submit>
            {hidden("contradiction", id)} {finding} {claim} {amendment}
            <TextAreaField name="text" label="Explanation" placeholder required=true/>
            <ItemPicker name="evidence" label="Evidence" kinds="EFR"/>
        </DialogForm>
    };
    Some(Dialog::new(format!("{submit} {}", disputed.unwrap_or(id.into())), form))
}
