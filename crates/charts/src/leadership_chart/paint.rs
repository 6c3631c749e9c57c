//! The colours of the chart, and their key.

use super::levels::{Level, OVER_RATIO, UNDER_RATIO};
use safe_html::{Html, format_html};

/// The script that draws an option turns this colour into a pattern.
pub(super) const HATCH: &str = "hatch";

/// In the order of the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Paint {
    Over,
    Even,
    Under,
    Blocked,
    Throttling,
    Absent,
    Unknown,
    Unrated,
    NoData,
}

impl Paint {
    /// An exception is drawn last, so that it stays visible however short it is.
    pub(crate) const DRAWING_ORDER: [Self; 9] = [
        Self::NoData,
        Self::Unrated,
        Self::Even,
        Self::Under,
        Self::Unknown,
        Self::Absent,
        Self::Over,
        Self::Throttling,
        Self::Blocked,
    ];

    pub(crate) fn of_level(level: Level) -> Self {
        match level {
            Level::NoData => Self::NoData,
            Level::Unrated => Self::Unrated,
            Level::Even => Self::Even,
            Level::Under => Self::Under,
            Level::Unknown => Self::Unknown,
            Level::Absent => Self::Absent,
            Level::Over => Self::Over,
        }
    }

    /// Whether it is a narrow bar on top of a lane, rather than the lane's own colour.
    pub fn is_overlay(self) -> bool {
        matches!(self, Self::Blocked | Self::Throttling)
    }

    pub fn fill(self) -> &'static str {
        match self {
            Self::Over => "var(--share-over)",
            Self::Even => "var(--share-even)",
            Self::Under => "var(--share-under)",
            Self::Blocked => "var(--text)",
            Self::Throttling => "var(--text-secondary)",
            Self::Absent | Self::Unknown => HATCH,
            Self::Unrated => "var(--baseline)",
            Self::NoData => "var(--surface)",
        }
    }

    /// The fills that are close to the background need one.
    pub fn outline(self) -> Option<&'static str> {
        matches!(self, Self::Absent | Self::Unknown | Self::Unrated | Self::NoData)
            .then_some("var(--border-strong)")
    }

    pub fn explain(self) -> String {
        match self {
            Self::Over => format!("Over {OVER_RATIO} times the even share"),
            Self::Even => "Near the even share".to_owned(),
            Self::Under => format!("Under {UNDER_RATIO} times the even share"),
            Self::Blocked => "Blocked".to_owned(),
            Self::Throttling => "Throttles clients".to_owned(),
            Self::Absent => "Not reporting".to_owned(),
            Self::Unknown => "Unknown".to_owned(),
            Self::Unrated => "Even share unknown".to_owned(),
            Self::NoData => "No data".to_owned(),
        }
    }

    /// SVG shapes that are 14 by 10 pixels in size.
    pub(crate) fn draw_swatch(self) -> Html {
        let (fill, hatch) = match self.fill() {
            HATCH => (
                "none",
                format_html!(
                    "<path d=\"M0 7L7 0M3 10L13 0M9 10L14 5\" stroke=\"var(--neutral-fill)\"/>"
                ),
            ),
            fill => (fill, Html::default()),
        };
        let outline = self.outline().unwrap_or(fill);
        format_html!(
            "<rect x=\"0.5\" y=\"0.5\" width=\"13\" height=\"9\" fill=\"{fill}\" \
             stroke=\"{outline}\"/>{hatch}"
        )
    }
}
