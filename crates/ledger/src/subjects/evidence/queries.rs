//! Decides commands for query runs and other evidence.

use crate::decide::check::{MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::{EvidenceId, QuestionId, StreamKey};
use crate::model::calculations::list_inputs;
use crate::model::command::Expectation;
use crate::model::event::{BlobRef, Event, EvidenceEvent, Material, QueryEnd};
use crate::model::refusal::Refusal;
use crate::model::state::{EvidenceKind, Progress};
use crate::rules::{Absence, absence_of};
use crate::subjects::action::commands::check_has_ended;
use crate::subjects::hypothesis::prediction;
use evidence::query::calculation::SOURCE;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reason;

/// The query, its window and its policy must fit in one event.
const MAX_QUERY_CHARS: usize = evidence::query::MAX_QUERY_CHARS;

pub(crate) struct QueryRequest<'a> {
    pub stream: &'a StreamKey,
    pub source: &'a str,
    pub query: &'a Query,
    pub policy: &'a str,
    pub purpose: QueryPurpose,
    pub expects: Option<&'a Expectation>,
}

/// The items that a query is run for.
#[derive(Clone, Copy)]
pub(crate) struct QueryPurpose {
    pub question: Option<QuestionId>,
    pub rerun: Option<EvidenceId>,
    pub control: Option<EvidenceId>,
}

pub(crate) fn request_query(
    context: &Context<'_>,
    request: &QueryRequest<'_>,
) -> Result<Decision, Refusal> {
    if request.source == SOURCE && request.query.ask.is_calculation() {
        check_calculation(context, request)?;
    } else {
        check_source(context, request.stream, request.source)?;
    }
    check_query(context, request.query)?;
    check_has_ended(context, request.source, request.query)?;
    if let Some(question) = request.purpose.question {
        context.question(question)?;
    }
    if let Some(earlier) = request.purpose.rerun
        && !matches!(context.evidence(earlier)?.what, EvidenceKind::Run(_))
    {
        return Err(
            context.invalid(format!("{earlier} is not a query run"), "Only queries can be rerun.")
        );
    }
    if let Some(absence) = request.purpose.control {
        check_control(context, request, absence)?;
    }
    let evidence = next_id(context);
    let mut decision = Decision::default();
    if let Some(expects) = request.expects {
        decision = prediction::seal_run(context, request.stream, expects, evidence, request)?;
    }
    decision.events.push(Event::Evidence(EvidenceEvent::QueryAsked {
        evidence,
        stream: request.stream.clone(),
        source: request.source.to_owned(),
        query: request.query.clone(),
        policy: context.optional_text("the policy", request.policy, MAX_SENTENCE_CHARS)?,
        question: request.purpose.question,
        rerun_of: request.purpose.rerun,
        control_of: request.purpose.control,
    }));
    Ok(decision)
}

/// A calculation reads evidence of any stream, so its own stream needs no source.
fn check_calculation(context: &Context<'_>, request: &QueryRequest<'_>) -> Result<(), Refusal> {
    context.stream(request.stream)?;
    for id in list_inputs(&request.query.ask) {
        if context.usable_evidence(id)?.blob().is_some() && context.state.find_blob(id).is_none() {
            let why = format!("{id} was redacted");
            return Err(context.invalid(why, "Use other evidence."));
        }
    }
    Ok(())
}

/// A control must run the same query over a different window. A different query would prove nothing
/// about the original.
fn check_control(
    context: &Context<'_>,
    request: &QueryRequest<'_>,
    absence: EvidenceId,
) -> Result<(), Refusal> {
    let invalid = |why: String, next_step: &str| Err(context.invalid(why, next_step));
    let EvidenceKind::Run(run) = &context.evidence(absence)?.what else {
        return invalid(
            format!("{absence} is not a query run"),
            "A control is for a query that found nothing.",
        );
    };
    if run.query.ask.is_tool_call() {
        return invalid(
            format!("{absence} is a tool's reply, which no control can verify"),
            "Query the tool's back end directly, or record the absence as unverified.",
        );
    }
    if absence_of(context.state, absence).is_none() {
        return invalid(
            format!("{absence} is not a zero or no-data result"),
            "Only zero and no-data results need a control.",
        );
    }
    if run.source != request.source {
        let why =
            format!("{absence} queried {}, but the control queries {}", run.source, request.source);
        return invalid(why, "Run the control on the same source.");
    }
    if run.query.shape() != request.query.shape() {
        let why =
            format!("the query differs from {absence} in its index, selector, field or component");
        return invalid(
            why,
            "Change the window only, to one with a known event. Counting alone is enough.",
        );
    }
    if run.query.window == request.query.window {
        return invalid(
            format!("the control uses the same window as {absence}"),
            "Widen or move the window to one with a known event.",
        );
    }
    Ok(())
}

/// Records why no control can be run. This does not prove the absence.
pub(crate) fn waive_control(
    context: &Context<'_>,
    evidence: EvidenceId,
    why: &str,
) -> Result<Decision, Refusal> {
    context.usable_evidence(evidence)?;
    let why = context.text("the reason", why, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&why)?;
    match absence_of(context.state, evidence) {
        None => {
            let why = format!("{evidence} is not a zero or no-data result");
            Err(context.invalid(why, "Only zero and no-data results need a control."))
        }
        Some(Absence::ControlFailed { control }) => {
            let why = format!("a known event exists: {control} looked for it and did not find it");
            Err(context.conflict(why, "Use a different query: this one misses a known event."))
        }
        Some(_) => Ok(EvidenceEvent::AbsenceExcused { evidence, why }.into()),
    }
}

pub(crate) fn record_unsent_query(
    context: &Context<'_>,
    stream: &StreamKey,
    source: &str,
    query: &Query,
    reason: &Reason,
    question: Option<QuestionId>,
) -> Result<Decision, Refusal> {
    check_source(context, stream, source)?;
    context.optional_text("the query", query.ask.text(), MAX_QUERY_CHARS)?;
    if let Some(question) = question {
        context.question(question)?;
    }
    Ok(EvidenceEvent::QueryNotSent {
        stream: stream.clone(),
        source: source.to_owned(),
        query: query.clone(),
        reason: reason.clone(),
        question,
    }
    .into())
}

pub(crate) fn cancel(context: &Context<'_>, evidence: EvidenceId) -> Result<Decision, Refusal> {
    match &context.evidence(evidence)?.what {
        EvidenceKind::Run(run) if run.progress == Progress::Pending => {
            Ok(EvidenceEvent::QueryEnded { evidence, how: QueryEnd::Cancelled, why: String::new() }
                .into())
        }
        EvidenceKind::Run(_) => {
            Err(context.conflict("the query has already ended", "Nothing needs to be done."))
        }
        EvidenceKind::Material { .. } => {
            Err(context.invalid("it is not a query run", "Nothing needs to be done."))
        }
    }
}

pub(crate) fn add(
    context: &Context<'_>,
    stream: &StreamKey,
    title: &str,
    material: &Material,
    raw: Option<&BlobRef>,
    question: Option<QuestionId>,
) -> Result<Decision, Refusal> {
    context.stream(stream)?;
    if let Some(question) = question {
        context.question(question)?;
    }
    check_material(context, material, raw)?;
    Ok(EvidenceEvent::Added {
        evidence: next_id(context),
        stream: stream.clone(),
        title: context.text("the title", title, MAX_TITLE_CHARS)?,
        material: material.clone(),
        raw: raw.cloned(),
        question,
    }
    .into())
}

fn next_id(context: &Context<'_>) -> EvidenceId {
    EvidenceId::next(&context.state.evidence)
}

fn check_source(context: &Context<'_>, stream: &StreamKey, source: &str) -> Result<(), Refusal> {
    match context.stream(stream)?.source.as_deref() {
        Some(configured) if configured == source => Ok(()),
        Some(configured) => {
            let why = format!("stream {stream} queries {configured}, not {source}");
            Err(context.invalid(why, format!("Query {configured}, or open a stream for {source}.")))
        }
        None => {
            let why = format!("stream {stream} has no source to query");
            Err(context.invalid(
                why,
                "Add a file, a paste or a statement instead, or use the stream of the source.",
            ))
        }
    }
}

fn check_query(context: &Context<'_>, query: &Query) -> Result<(), Refusal> {
    context.text("the query", query.ask.text(), MAX_QUERY_CHARS)?;
    context.check_window(Some(query.window))?;
    match &query.ask {
        QuerySpec::PromqlRange { step_secs: 0, .. } => {
            Err(context.invalid("the step is 0 seconds", "Give a step of at least 1 second."))
        }
        QuerySpec::QueryDsl { index, .. } | QuerySpec::QueryString { index, .. }
            if index.trim().is_empty() =>
        {
            Err(context.invalid("no index is named", "Name an index, an alias or a pattern."))
        }
        _ => Ok(()),
    }
}

/// Checks the required fields of each kind of material.
fn check_material(
    context: &Context<'_>,
    material: &Material,
    raw: Option<&BlobRef>,
) -> Result<(), Refusal> {
    match material {
        Material::File { name } => {
            context.text("the name of the file", name, MAX_SENTENCE_CHARS)?;
            check_bytes(context, raw)
        }
        Material::Paste => check_bytes(context, raw),
        Material::Picture { shows } => {
            context.text("the image description", shows, MAX_SENTENCE_CHARS)?;
            check_bytes(context, raw)
        }
        Material::Link { url, why } => {
            context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
            let url = context.text("the URL", url, MAX_QUERY_CHARS)?;
            if url.starts_with("http://") || url.starts_with("https://") {
                return Ok(());
            }
            Err(context.invalid(
                "the link is not an HTTP or HTTPS URL",
                "Enter a URL that starts with http:// or https://.",
            ))
        }
        Material::Code { repository, commit, path, lines } => {
            context.text("the repository", repository, MAX_SENTENCE_CHARS)?;
            context.text("the commit", commit, MAX_TITLE_CHARS)?;
            context.text("the path", path, MAX_SENTENCE_CHARS)?;
            match lines {
                Some((first, last)) if *first == 0 || last < first => {
                    let why = format!("lines {first} to {last} are not a valid range");
                    Err(context.invalid(why, "Give the first line, from 1, and then the last."))
                }
                _ => Ok(()),
            }
        }
        Material::Statement { who, said_at: stated_at, .. } => {
            context.text("the speaker", who, MAX_TITLE_CHARS)?;
            if *stated_at > context.now {
                let why = format!(
                    "the statement is dated {} UTC, which is in the future",
                    stated_at.day_time()
                );
                return Err(context.invalid(why, "Give the time in UTC."));
            }
            Ok(())
        }
    }
}

fn check_bytes(context: &Context<'_>, raw: Option<&BlobRef>) -> Result<(), Refusal> {
    match raw {
        Some(_) => Ok(()),
        None => Err(context.invalid("the content is missing", "Attach the file, text or image.")),
    }
}
