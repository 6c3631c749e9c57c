//! Pages and filters the text of a file.

use super::{Corrections, Files, StoredFile};
use crate::caches::Caches;
use crate::parsing::{ParseCache, SEARCHES};
use crate::requests::refusal::refuse;
use evidence::time::{Micros, TimeContext};
use file_readers::files::readers::log::Level;
use file_readers::files::viewer::{FileLayout, Filter};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{TextFilter, TextLine, TextPage};

/// A time of day up to this long after the end of a log does not mean the previous day.
const END_MARGIN_SECS: i64 = 6 * 3_600;
/// A layout has a few flags and at most two warnings.
const LAYOUT_BYTES: u32 = 1_024;
/// This holds the layouts of about a thousand files.
const LAYOUT_CACHE_BYTES: u64 = 1024 * 1024;

pub(crate) fn build_layout_cache(caches: &Caches) -> ParseCache<Corrections, FileLayout> {
    ParseCache::with_weigher(caches, LAYOUT_CACHE_BYTES, |_| LAYOUT_BYTES)
}

impl Files {
    /// Returns a page of the decoded lines of a file.
    pub async fn read_file_text(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
        filter: &TextFilter,
    ) -> Result<TextPage, ApiError> {
        let file = StoredFile::find(state, id)?;
        let analysis = self.analyze_file(ledger, state, id).await?;
        let end = analysis.last_time().unwrap_or(file.record.recorded.at);
        let (options, start) = (file.build_options(state), filter.line);
        let filter = parse_filter(filter, end).map_err(|reason| {
            refuse("could not filter the lines", reason, "Correct it, or leave it empty.")
        })?;
        let layout = self.survey_file(ledger, state, id).await?;
        let page = SEARCHES
            .run(self.bodies.as_ref(), ledger, file.blob.raw, move |body, _| {
                layout.read_page(body, &options, &filter, start)
            })
            .await?;
        let lines = page.lines.into_iter().map(|line| TextLine {
            number: line.number,
            text: line.text,
            is_error: line.level == Some(Level::Error),
            is_warning: line.level == Some(Level::Warn),
            is_truncated: line.is_truncated,
        });
        Ok(TextPage {
            lines: lines.collect(),
            total_lines: analysis.input.lines,
            matches: page.matches,
            previous: page.previous,
            next: page.next,
        })
    }

    pub(crate) async fn survey_file(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<FileLayout, ApiError> {
        let file = StoredFile::find(state, id)?;
        let options = file.build_options(state);
        let survey = SEARCHES.run(self.bodies.as_ref(), ledger, file.blob.raw, move |body, _| {
            FileLayout::survey(body, &options)
        });
        self.memory
            .file_layouts
            .get_or_parse(ledger, state, id, Corrections::find(state, id), survey)
            .await
    }
}

/// Reads typed times as of the end of a log.
pub(crate) fn read_times_near(end: Micros) -> TimeContext {
    TimeContext::new(end).with_latest(end.plus_secs(END_MARGIN_SECS))
}

fn parse_filter(filter: &TextFilter, end: Micros) -> Result<Filter, String> {
    let times = read_times_near(end);
    let parse_time =
        |field, text| times.parse_optional(field, text).map_err(|error| error.to_string());
    let min_level = match filter.level.trim() {
        "" => None,
        name => Some(
            Level::parse(name)
                .ok_or_else(|| format!("\"{name}\" is not debug, info, warn or error"))?,
        ),
    };
    Ok(Filter {
        search: filter.search.clone(),
        min_level,
        from: parse_time("from", &filter.from)?,
        to: parse_time("to", &filter.to)?,
    })
}
