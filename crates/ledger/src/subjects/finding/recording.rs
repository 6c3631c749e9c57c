//! Decides commands that record, complete, amend and fix findings.

use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::{AnyId, EvidenceId, FindingId, QuestionId, StreamKey};
use crate::model::command::FixCommand;
use crate::model::event::{
    Amendment, CitationKind, Cite, Event, FindingEvent, HypothesisEvent, Observed, QuestionEvent,
};
use crate::model::refusal::Refusal;
use crate::subjects::hypothesis::contradiction::keep_dispute_open;
use crate::subjects::hypothesis::proposals::test_hint;
use crate::text::citations;

pub(crate) struct NewFinding<'a> {
    pub stream: &'a StreamKey,
    pub text: &'a str,
    pub evidence: &'a [EvidenceId],
    pub question: Option<QuestionId>,
    pub severity: Option<u8>,
    pub observed: Option<Observed>,
}

pub(crate) fn record(
    context: &Context<'_>,
    new_finding: &NewFinding<'_>,
) -> Result<Decision, Refusal> {
    let NewFinding { stream, text, evidence, question, severity, observed } = *new_finding;
    context.stream(stream)?;
    let text = context.text("the finding", text, MAX_SENTENCE_CHARS)?;
    if let Some(severity) = severity
        && !(1..=5).contains(&severity)
    {
        return Err(context.invalid(
            format!("{severity} is not a valid severity"),
            "Enter a number from 1 (most severe) to 5.",
        ));
    }
    let mut cites = Vec::new();
    for id in evidence {
        context.usable_evidence(*id)?;
        add_cite(&mut cites, Cite { id: (*id).into(), line: None, how: CitationKind::RestsOn });
    }
    for cite in context.resolve_citations(&text)? {
        add_cite(&mut cites, cite);
    }
    let is_supported = cites.iter().any(Cite::is_support);
    for cite in cites.iter().filter(|cite| cite.how == CitationKind::Mentions) {
        // A pending run could still contradict the claim. A run that ended without a result may be
        // mentioned if other evidence supports the claim.
        if let AnyId::EvidenceId(id) = cite.id
            && (!is_supported || context.state.is_pending(id))
        {
            context.usable_evidence(id)?;
        }
    }
    if !is_supported {
        let next_step = "Cite a query run, file or statement in the text (E-17), or attach one. \
                    Pasted text also counts as evidence.";
        return Err(context.invalid("a finding needs supporting evidence", next_step));
    }
    let finding = FindingId::next(&context.state.findings);
    let supporting: Vec<EvidenceId> = supporting_evidence(&cites);
    let mut hint = failed_query_hint(context, &supporting);
    let mut events = vec![Event::Finding(FindingEvent::Recorded {
        finding,
        stream: stream.clone(),
        text,
        cites,
        severity,
        pass: context.state.current_pass(),
    })];
    if let Some(question) = question {
        let asked = context.open_question(question)?;
        let lacks_verdict = asked.refutes.is_some() && observed.is_none();
        events.extend((!lacks_verdict).then(|| {
            Event::Question(QuestionEvent::Answered {
                question,
                finding: Some(finding),
                evidence: supporting.clone(),
                text: String::new(),
            })
        }));
        match (asked.refutes, observed) {
            (Some(hypothesis), Some(observed)) => {
                if observed == Observed::Yes {
                    context.require_successful_evidence(
                        &supporting,
                        "Cite the supporting evidence.",
                    )?;
                }
                hint = hint.or_else(|| test_hint(context, hypothesis, observed, &supporting));
                events.push(Event::Hypothesis(HypothesisEvent::RefuterLookedFor {
                    question,
                    observed,
                    evidence: supporting,
                }));
            }
            (Some(hypothesis), None) => {
                hint = Some(format!(
                    "The test stays open until you say whether this rules out {hypothesis}."
                ));
            }
            (None, _) => {}
        }
    }
    Ok(Decision { events, hint })
}

/// `parts` are the reasoning, what was ruled out, and what could not be checked.
pub(crate) fn complete(
    context: &Context<'_>,
    finding: FindingId,
    parts: [Option<&str>; 3],
) -> Result<Decision, Refusal> {
    context.finding(finding)?;
    let mut cites = Vec::new();
    let mut texts = [None, None, None];
    for ((part, name), text) in parts
        .into_iter()
        .zip(["the reasoning", "what was ruled out", "what could not be checked"])
        .zip(&mut texts)
    {
        let Some(part) = part else { continue };
        let written = context.text(name, part, MAX_PARAGRAPH_CHARS)?;
        for cite in context.resolve_citations(&written)? {
            // These fields only explain the finding, so their citations are not dependencies.
            add_cite(&mut cites, Cite { how: CitationKind::Mentions, ..cite });
        }
        *text = Some(written);
    }
    let [reasoning, ruled_out, could_not_check] = texts;
    if reasoning.is_none() && ruled_out.is_none() && could_not_check.is_none() {
        return Ok(Decision::default());
    }
    Ok(FindingEvent::Completed { finding, reasoning, ruled_out, could_not_check, cites }.into())
}

pub(crate) fn amend(
    context: &Context<'_>,
    finding: FindingId,
    text: &str,
    why: Amendment,
) -> Result<Decision, Refusal> {
    let existing = context.active_finding(finding)?;
    let new = context.text("the finding", text, MAX_SENTENCE_CHARS)?;
    if new == existing.text {
        return Ok(Decision::default());
    }
    if citations(&new).iter().any(|(id, _)| *id == AnyId::FindingId(finding)) {
        return Err(
            context.invalid("a finding cannot cite itself", "Remove its own ID from the text.")
        );
    }
    // Keep explicitly attached evidence; drop citations that came from the old text.
    let old_text = citations(&existing.text);
    let mut cites: Vec<Cite> = existing
        .cites
        .iter()
        .filter(|cite| !old_text.contains(&(cite.id, cite.line)))
        .copied()
        .collect();
    for cite in context.resolve_edit(&existing.cites, &new)? {
        add_cite(&mut cites, cite);
    }
    if !cites.iter().any(Cite::is_support) {
        let next_step = "Keep at least one piece of evidence in the text, or retract the finding.";
        return Err(context.invalid("the new text cites no supporting evidence", next_step));
    }
    let mut decision = keep_dispute_open(context, finding).unwrap_or_default();
    let old = existing.text.clone();
    decision.events.push(Event::Finding(FindingEvent::Amended { finding, old, new, cites, why }));
    Ok(decision)
}

/// Adds a citation without duplicating it. Support takes precedence over a mention.
fn add_cite(cites: &mut Vec<Cite>, cite: Cite) {
    match cites.iter_mut().find(|existing| existing.id == cite.id && existing.line == cite.line) {
        Some(existing) if cite.how == CitationKind::RestsOn => existing.how = CitationKind::RestsOn,
        Some(_) => {}
        None => cites.push(cite),
    }
}

fn supporting_evidence(cites: &[Cite]) -> Vec<EvidenceId> {
    let mut found = Vec::new();
    for cite in cites.iter().filter(|cite| cite.how == CitationKind::RestsOn) {
        if let AnyId::EvidenceId(id) = cite.id
            && !found.contains(&id)
        {
            found.push(id);
        }
    }
    found
}

fn failed_query_hint(context: &Context<'_>, supporting: &[EvidenceId]) -> Option<String> {
    let failed = supporting.iter().find(|id| context.is_failed_query(**id))?;
    Some(format!("{failed} is a failed query, so it is not evidence about the system."))
}

/// Records a fix or its verification. A fix is unverified until someone checks it.
pub(crate) fn decide_fix(context: &Context<'_>, command: &FixCommand) -> Result<Decision, Refusal> {
    match command {
        FixCommand::Mend { finding, by } => {
            let existing = context.active_finding(*finding)?;
            let by = context.text("the fix", by, MAX_SENTENCE_CHARS)?;
            let cites = context.resolve_citations(&by)?;
            if existing.mended.as_ref().is_some_and(|fix| fix.by == by) {
                return Ok(Decision::default());
            }
            Ok(FindingEvent::Fixed { finding: *finding, by, cites }.into())
        }
        FixCommand::Check { finding, holds, why } => {
            let existing = context.active_finding(*finding)?;
            if existing.mended.is_none() {
                let why = format!("no fix is recorded for {finding}");
                return Err(context.conflict(why, "Record the fix first."));
            }
            let why = context.optional_text("the result of the check", why, MAX_SENTENCE_CHARS)?;
            if !holds && why.is_empty() {
                return Err(context.invalid(
                    "a failed check needs a reason",
                    "Say in one sentence what is still wrong.",
                ));
            }
            let cites = context.resolve_citations(&why)?;
            Ok(FindingEvent::FixChecked { finding: *finding, holds: *holds, why, cites }.into())
        }
    }
}
