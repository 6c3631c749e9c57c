//! The endpoints that evaluate PromQL.

use serde_json::json;

use super::budget::Budget;
use super::error::{Error, Result};
use super::format::{format_decimal, format_timestamp, format_value, to_json};
use super::params::Params;
use super::promql::{self, Answer, Steps, TimeSeries};
use super::storage::Storage;
use crate::store::Sample;

/// Prometheus's fixed limit.
const MAX_STEPS: i64 = 11_000;

pub fn query_instant(params: &Params, storage: Storage<'_>, budget: &Budget) -> Result<String> {
    let at_ms = params.read_time_ms_or("time", storage.now_ms)?;
    let answer = promql::parse(params.get("query"))
        .and_then(|query| promql::evaluate_instant(&query, at_ms, storage, budget))
        .map_err(|error| error.name_parameter("query"))?;
    let write_single = |kind: &str, text: String| {
        let at = format_decimal(at_ms as f64 / 1_000.0);
        Ok(format!(r#"{{"resultType":"{kind}","result":[{at},{}]}}"#, json!(text)))
    };
    match answer {
        Answer::Scalar(value) => write_single("scalar", format_decimal(value)),
        Answer::Text(text) => write_single("string", text),
        Answer::Vector(series) => write_series(Shape::Vector, series, budget),
        Answer::Matrix(series) => write_series(Shape::Matrix, series, budget),
    }
}

pub fn query_range(params: &Params, storage: Storage<'_>, budget: &Budget) -> Result<String> {
    let steps = read_steps(params)?;
    let query = promql::parse(params.get("query"))?;
    write_series(Shape::Matrix, promql::evaluate_range(&query, steps, storage, budget)?, budget)
}

fn read_steps(params: &Params) -> Result<Steps> {
    let refuse = |cause: &str| Error::BadData(cause.to_owned());
    let (start_ms, end_ms) = (params.read_time_ms("start")?, params.read_time_ms("end")?);
    if end_ms < start_ms {
        return Err(refuse("end timestamp must not be before start time").name_parameter("end"));
    }
    let step_ms = params.read_duration_ms("step")?;
    if step_ms <= 0 {
        let cause = "zero or negative query resolution step widths are not accepted. \
                     Try a positive integer";
        return Err(refuse(cause).name_parameter("step"));
    }
    if (end_ms - start_ms) / step_ms > MAX_STEPS {
        return Err(refuse(
            "exceeded maximum resolution of 11,000 points per timeseries. \
             Try decreasing the query resolution (?step=XX)",
        ));
    }
    Ok(Steps { start_ms, end_ms, step_ms })
}

#[derive(Clone, Copy)]
enum Shape {
    /// Each series has exactly one sample.
    Vector,
    Matrix,
}

/// Writes the text directly, because a tree of JSON values would take ten times the memory.
fn write_series(shape: Shape, all: Vec<TimeSeries<'_>>, budget: &Budget) -> Result<String> {
    let (kind, before_samples, after_samples) = match shape {
        Shape::Vector => ("vector", r#""value":"#, ""),
        Shape::Matrix => ("matrix", r#""values":["#, "]"),
    };
    let mut text = format!(r#"{{"resultType":"{kind}","result":["#);
    let mut append = |part: &str| {
        text.push_str(part);
        budget.hold(part.len())
    };
    let separate = |index: usize| if index == 0 { "" } else { "," };
    for (index, series) in all.into_iter().enumerate() {
        let labels = to_json(series.labels.iter());
        append(&format!(r#"{}{{"metric":{labels},{before_samples}"#, separate(index)))?;
        for (index, Sample { at_ms, value }) in series.samples.iter().enumerate() {
            let (at, value) = (format_timestamp(*at_ms), format_value(*value));
            append(&format!(r#"{}[{at},"{value}"]"#, separate(index)))?;
        }
        append(after_samples)?;
        append("}")?;
        budget.free(series.samples);
    }
    append("]}")?;
    Ok(text)
}
