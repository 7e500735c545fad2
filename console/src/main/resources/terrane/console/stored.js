// The metrics that a frontend has stored in the database terrane_metrics, by PromQL.
import {useEffect, useState} from "./libraries/preact.js";
import {refusal, request} from "./login.js";

const POINTS = 288;
const REFRESH = 60_000;

// Series as {labels, points}, with one point for each of `times`.
async function readSeries(promql, times) {
  const step = times[1] - times[0], query = promql.replaceAll("$step", `${step}s`);
  const response = await request(`/v1/prometheus/api/v1/query_range?${new URLSearchParams({db: "terrane_metrics", query, start: times[0], end: times.at(-1), step})}`);
  if (!response.ok) throw new Error(await refusal(response));
  return (await response.json()).data.result.map(({metric, values}) => {
    const points = times.map(() => null);
    for (const [time, value] of values) points[Math.round((time - times[0]) / step)] = Number.isFinite(Number(value)) ? Number(value) : null;
    return {labels: metric, points};
  });
}

// Reads `queries`, an object of PromQL, over the last `seconds`; nothing if these are null. Returns {} at first, and then
// {times, series} with the series of each query, or {error}.
export function useStored(queries, seconds) {
  const [answer, setAnswer] = useState({});
  useEffect(() => {
    if (!seconds) return undefined;
    let wanted = true;
    const read = async () => {
      const now = Math.ceil(Date.now() / 1e3), times = Array.from({length: POINTS + 1}, (_, at) => now - seconds + at * seconds / POINTS), series = {};
      try {
        // One at a time, so that the page does not crowd out other queries.
        for (const [name, promql] of Object.entries(queries)) if (wanted) series[name] = await readSeries(promql, times);
        if (wanted) setAnswer({seconds, times, series});
      } catch (reason) {
        if (wanted) setAnswer({seconds, error: reason.message});
      }
    };
    read();
    const timer = setInterval(read, REFRESH);
    return () => {
      wanted = false;
      clearInterval(timer);
    };
  }, [seconds]);
  return answer.seconds === seconds ? answer : {};
}
