//! Functions that change each value by itself: mathematics and the calendar.

use std::f64::consts::{LOG10_E, PI};

use chrono::{DateTime, Datelike, Timelike, Utc};

use super::time::truncate;
use crate::prometheus::error::{Error, Result};
use crate::prometheus::format::format_value;

pub(crate) fn find_unary(name: &str) -> Option<fn(f64) -> f64> {
    Some(match name {
        "abs" => f64::abs,
        "ceil" => f64::ceil,
        "floor" => f64::floor,
        "sgn" => |value| if value == 0.0 { value } else { value.signum() },
        "sqrt" => f64::sqrt,
        "exp" => f64::exp,
        "ln" => f64::ln,
        "log2" => f64::log2,
        // Go's way, which falls just short of some whole results.
        "log10" => |value| value.ln() * LOG10_E,
        "deg" => |radians| radians * 180.0 / PI,
        "rad" => |degrees| degrees * PI / 180.0,
        "sin" => f64::sin,
        "cos" => f64::cos,
        "tan" => f64::tan,
        "asin" => f64::asin,
        "acos" => f64::acos,
        "atan" => f64::atan,
        "sinh" => f64::sinh,
        "cosh" => f64::cosh,
        "tanh" => f64::tanh,
        "asinh" => f64::asinh,
        "acosh" => f64::acosh,
        "atanh" => f64::atanh,
        _ => return None,
    })
}

/// Takes a value and the scalar arguments. It yields nothing to drop the element.
pub type WithParameters = fn(f64, &[f64]) -> Option<f64>;

pub(crate) fn find_with_parameters(name: &str) -> Option<WithParameters> {
    Some(match name {
        "clamp_min" => |value, bounds| Some(limit(value, *bounds.first()?, f64::max)),
        "clamp_max" => |value, bounds| Some(limit(value, *bounds.first()?, f64::min)),
        "clamp" => |value, bounds| {
            let [lowest, highest] = *bounds.first_chunk()?;
            let is_empty = highest < lowest;
            (!is_empty).then(|| limit(limit(value, highest, f64::min), lowest, f64::max))
        },
        "round" => |value, unit| {
            let inverse = 1.0 / unit.first().unwrap_or(&1.0);
            Some((value * inverse + 0.5).floor() / inverse)
        },
        _ => return None,
    })
}

/// Go's minimum and maximum pass NaN on, unless the other number is the infinity that always wins.
fn limit(value: f64, bound: f64, choose: fn(f64, f64) -> f64) -> f64 {
    let chosen = choose(value, bound);
    let always_wins = chosen == choose(f64::INFINITY, f64::NEG_INFINITY);
    if (value.is_nan() || bound.is_nan()) && !always_wins { f64::NAN } else { chosen }
}

pub type DatePart = fn(DateTime<Utc>) -> f64;

pub(crate) fn find_date_part(name: &str) -> Option<DatePart> {
    Some(match name {
        "minute" => |time| time.minute().into(),
        "hour" => |time| time.hour().into(),
        "day_of_week" => |time| time.weekday().num_days_from_sunday().into(),
        "day_of_month" => |time| time.day().into(),
        "day_of_year" => |time| time.ordinal().into(),
        "days_in_month" => |time| time.num_days_in_month().into(),
        "month" => |time| time.month().into(),
        "year" => |time| time.year().into(),
        _ => return None,
    })
}

/// Reads seconds since 1970.
pub(crate) fn to_date(secs: f64) -> Result<DateTime<Utc>> {
    truncate(secs)
        .and_then(|secs| DateTime::from_timestamp(secs, 0))
        .ok_or_else(|| Error::Unsupported(format!("{} as a date", format_value(secs))))
}
