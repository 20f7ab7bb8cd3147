/** A line over time, drawn by uPlot. The page loads this file on first use. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { type ChartData, usageText } from '../../model/usage.ts';

const heightPixels = 150;
const secondsMin = 60;
/** These colours suit both themes. */
const axis: uPlot.Axis = {
  stroke: '#788496',
  font: '11px Inter, system-ui, sans-serif',
  grid: { stroke: '#78849626', width: 1 },
  ticks: { show: false },
};
const powersOfTwo = Array.from({ length: 50 }, (_, power) => 2 ** power);

/** A value between two gaps has no line, so it gets a dot. */
function lonePoints({ data: [, values = []] }: uPlot): number[] {
  const isGap = (at: number): boolean => typeof values[at] !== 'number';
  return [...values.keys()].filter((at) => !isGap(at) && isGap(at - 1) && isGap(at + 1));
}

function optionsOf(
  { unit, capacity, seconds }: ChartData,
  onPoint: (index: number | undefined) => void,
): uPlot.Options {
  const isBytes = unit !== 'percent';
  const isLong = (seconds.at(-1) ?? 0) - (seconds[0] ?? 0) > 3_600;
  return {
    width: 0,
    height: heightPixels,
    // Half of the last time label can lie right of the plot.
    padding: [12, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    scales: {
      x: { range: (_, min, max) => [Math.min(min, max - secondsMin), max] },
      y: { range: (_, _min, max) => [0, capacity || Math.max(isBytes ? 1024 : 1, max * 1.2)] },
    },
    axes: [
      { ...axis, size: 24, space: 60, values: isLong ? '{HH}:{mm}' : '{HH}:{mm}:{ss}' },
      {
        ...axis,
        size: 68,
        values: (_, ticks) => ticks.map((tick) => usageText(unit, tick)),
        ...(isBytes ? { incrs: powersOfTwo } : {}),
      },
    ],
    series: [
      {},
      {
        stroke: '#3b82f6',
        fill: '#3b82f622',
        width: 2,
        points: { show: false, filter: lonePoints, size: 6, fill: '#3b82f6' },
      },
    ],
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
  };
}

/** The figure is that of the point under the pointer, or else the newest. */
export function Chart(props: ChartData): VNode {
  const { title, seconds, values, unit, capacity } = props;
  const data: uPlot.AlignedData = [[...seconds], [...values]];
  const [index, setIndex] = useState<number | undefined>(undefined);
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useLayoutEffect(() => {
    const parent = element.current;
    if (parent === null) return undefined;
    const made = new uPlot(
      { ...optionsOf(props, setIndex), width: parent.clientWidth },
      data,
      parent,
    );
    const observer = new ResizeObserver(() =>
      made.setSize({ width: parent.clientWidth, height: heightPixels }),
    );
    observer.observe(parent);
    plot.current = made;
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, []);
  useLayoutEffect(() => plot.current?.setData(data), [seconds.at(-1), values.at(-1)]);
  const at = index ?? values.findLastIndex((each) => each !== null);
  const value = values[at] ?? null;
  // The newest step may be just beginning.
  const isEarlier = index !== undefined || at < values.length - 2;
  return (
    <figure class="card total">
      <figcaption>
        <p>{title}</p>
        <b>{value === null ? '–' : usageText(unit, value)}</b>
        {capacity ? ` of ${usageText(unit, capacity)}` : ''}
        {isEarlier && ` at ${new Date(1000 * (seconds[at] ?? 0)).toTimeString().slice(0, 5)}`}
      </figcaption>
      <div ref={element} />
    </figure>
  );
}
